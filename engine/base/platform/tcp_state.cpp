#include "engine/base/platform/tcp_state.h"

#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstddef>

namespace rondo::platform {

std::optional<TcpState> tcpStateOf(int socket) {
    tcp_info info{};
    socklen_t size = sizeof info;
    if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 ||
        size < offsetof(tcp_info, tcpi_snd_wnd) + sizeof info.tcpi_snd_wnd)
        return std::nullopt;
    TcpState state;
    state.segmentBytes = info.tcpi_snd_mss;
    state.delivered =
        static_cast<std::int64_t>(info.tcpi_bytes_acked) + info.tcpi_sacked * state.segmentBytes;
    const auto written =
        static_cast<std::int64_t>(info.tcpi_bytes_sent - info.tcpi_bytes_retrans + info.tcpi_notsent_bytes);
    state.outstanding = std::max<std::int64_t>(0, written - state.delivered);
    state.peerWindow = info.tcpi_snd_wnd;
    state.segments = info.tcpi_data_segs_out;
    state.retransmitted = std::int64_t{info.tcpi_total_retrans} - info.tcpi_dsack_dups;
    state.roundTrip = info.tcpi_rtt * 1e-6;
    state.minRoundTrip = info.tcpi_min_rtt * 1e-6;
    state.windowLimitedSeconds = static_cast<double>(info.tcpi_rwnd_limited) * 1e-6;
    state.recoversLoss = info.tcpi_ca_state >= TCP_CA_Recovery;
    state.received = static_cast<std::int64_t>(info.tcpi_bytes_received);
    return state;
}

std::uint64_t socketIdentity(int socket) {
    std::uint64_t cookie = 0;
    socklen_t size = sizeof cookie;
    return ::getsockopt(socket, SOL_SOCKET, SO_COOKIE, &cookie, &size) == 0 ? cookie : 0;
}

}  // namespace rondo::platform
