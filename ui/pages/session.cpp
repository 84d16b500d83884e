#include "ui/pages/session.h"

#include <QCryptographicHash>
#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QStandardPaths>
#include <filesystem>

#include "engine/base/version.h"

namespace rondo::ui {

namespace {
bool sameAside(const Session::Settings& a, const Session::Settings& b) {
    return a.text == b.text && a.file == b.file;
}

/// On a full disk, Qt 6.4's QSettings would replace its file with a truncated one.
bool hasRoomFor(const QString& file) {
    constexpr std::uintmax_t kSpareBytes = 1 << 20;
    std::error_code unknown;
    const auto disk = std::filesystem::space(file.toStdString(), unknown);
    return unknown || disk.available > kSpareBytes + static_cast<std::uintmax_t>(QFileInfo(file).size());
}
}  // namespace

Session::Session(const QString& file, Keeps keeps)
    : store_(file.isEmpty() ? std::make_unique<QSettings>(QSettings::IniFormat, QSettings::UserScope,
                                                          QStringLiteral("Rondo"), QStringLiteral("rondo"))
                            : std::make_unique<QSettings>(file, QSettings::IniFormat)),
      keeps_(keeps) {}

QVariant Session::value(const char* key) const {
    const QString name = QLatin1String(key);
    return temporary_.contains(name) ? temporary_[name] : store_->value(name);
}

bool Session::has(const char* key) const {
    // The value doesn't tell: QSettings reads an empty list as an invalid one.
    const QString name = QLatin1String(key);
    return temporary_.contains(name) || store_->contains(name);
}

void Session::keep(const char* key, const QVariant& value) {
    const QString name = QLatin1String(key);
    if (keeps_ == Keeps::Everything && hasRoomFor(store_->fileName())) {
        store_->setValue(name, value);
        temporary_.remove(name);
    } else {
        temporary_[name] = value;
    }
}

void Session::flush() {
    if (keeps_ == Keeps::Everything) store_->sync();
}

bool Session::firstLaunch() const {
    return !has("settings/text");
}

std::optional<Session::Settings> Session::settings() const {
    if (firstLaunch()) return {};
    return Settings{text("settings/text"), text("settings/file"), value("settings/dirty").toBool(),
                    bytes("settings/seen")};
}

void Session::keepSettings(const Settings& settings) {
    keep(kVersionKey, QString::fromStdString(programVersion()));
    keep("settings/text", settings.text);
    keep("settings/file", settings.file);
    keep("settings/dirty", settings.dirty);
    keep("settings/seen", settings.seen);
}

QStringList Session::recent() const {
    QStringList files;
    for (const QString& file : texts("recent"))
        if (QFileInfo::exists(file)) files << file;
    return files;
}

void Session::addRecent(const QString& file) {
    QStringList files = texts("recent");
    files.removeAll(file);
    files.prepend(file);
    keep("recent", QStringList(files.mid(0, kMostRecent)));
}

QString Session::folder() const {
    // File dialogs take a folder that doesn't exist for the name of a file.
    for (const QString& folder :
         {text("folder"), QStandardPaths::writableLocation(QStandardPaths::DocumentsLocation)})
        if (QFileInfo(folder).isDir()) return folder;
    return QDir::homePath();
}

void Session::keepFolderOf(const QString& file) {
    keep("folder", QFileInfo(file).absolutePath());
}

std::vector<Session::Settings> Session::aside() const {
    std::vector<Settings> all;
    const QStringList texts = this->texts("aside");
    for (qsizetype i = 0; i + 1 < texts.size(); i += 2) all.push_back({texts[i + 1], texts[i], true, {}});
    return all;
}

void Session::keepAside(const std::vector<Settings>& all) {
    QStringList texts;
    for (const Settings& one : all)
        if (texts.size() / 2 < kMostAside) texts << one.file << one.text;
    keep("aside", texts);
}

void Session::setAside(const Settings& settings) {
    std::vector<Settings> all = aside();
    std::erase_if(all, [&](const Settings& one) { return sameAside(one, settings); });
    all.insert(all.begin(), settings);
    keepAside(all);
}

void Session::takeFromAside(const Settings& settings) {
    std::vector<Settings> all = aside();
    std::erase_if(all, [&](const Settings& one) { return sameAside(one, settings); });
    keepAside(all);
}

QByteArray fingerprintOf(const QString& file) {
    QFile in(file);
    QCryptographicHash hash(QCryptographicHash::Sha256);
    if (!QFileInfo(file).isFile() || !in.open(QIODevice::ReadOnly) || !hash.addData(&in)) return {};
    return hash.result();
}

}  // namespace rondo::ui
