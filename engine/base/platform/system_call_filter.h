#pragma once

namespace rondo::platform {

/// Takes from this process and its descendants what Landlock leaves them. They can open no socket, except for
/// connected pairs and perhaps TCP, can't leave their process group, and can't change a file that they can't
/// open for writing. It needs PR_SET_NO_NEW_PRIVS, and allocates nothing.
bool filterSystemCalls(bool allowsTcp) noexcept;

}  // namespace rondo::platform
