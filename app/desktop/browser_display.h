#pragma once

#include <QString>
#include <optional>

#include "engine/base/platform/subprocess.h"

namespace rondo::desktop {

/// The display of `rondo --browser`, which resources/browser/serve.py provides. That process ends when its
/// input closes, however this one ends. It must outlive the QApplication.
class BrowserDisplay {
  public:
    /// Waits for the display, and points the environment at it. Without a `port`, it takes a free one. Throws
    /// std::runtime_error with the reason.
    BrowserDisplay(const QString& resources, std::optional<int> port);
    ~BrowserDisplay();
    BrowserDisplay(const BrowserDisplay&) = delete;
    BrowserDisplay& operator=(const BrowserDisplay&) = delete;

    /// The address goes to standard output, and the instructions to standard error.
    void printAddress() const;
    platform::Subprocess& server() { return server_; }

  private:
    platform::Subprocess server_;
    QString address_, tunnel_;
};

}  // namespace rondo::desktop
