#pragma once

#include <QByteArray>
#include <QString>

namespace rondo::ui {

/// The folder in the user's documents for examples and exercises.
QString ownScriptsFolder();

/// The version of a script that the Lab's editor started from.
class ScriptOnDisk {
  public:
    ScriptOnDisk() = default;
    explicit ScriptOnDisk(QString path);

    /// False for a notebook, and for a file in another encoding than UTF-8, which saving would change.
    bool isEditable() const { return editable_; }

    struct Saved {
        QString path;     ///< empty if nothing was saved
        QString message;  ///< why not, or why the path is another one
    };
    /// Writes a new file instead if the script belongs to Rondo, is read-only, or has changed on disk.
    Saved save(const QString& code) const;
    /// Never replaces a file. `reason` begins the message.
    Saved saveCopy(const QString& code, const QString& reason) const;

  private:
    QByteArray encoded(QString code) const;
    bool isShipped() const;

    QString path_;
    QByteArray content_;
    bool editable_ = false;
};

}  // namespace rondo::ui
