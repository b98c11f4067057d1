// SPDX-License-Identifier: MPL-2.0
// A task's line as a message for a syslog server or for journald.
#pragma once

#include "core/base/text/url.h"
#include "core/logs/kept.h"
#include "core/logs/merge.h"

namespace core::logs {

struct SyslogAddress {
  HostPort server;
  bool tls = false;
};
// "tcp://host[:514]" or "tls://host[:6514]".
Result<SyslogAddress> parse_syslog_address(std::string_view text);
// The number of "daemon", "LOCAL0", ...
std::optional<int> syslog_facility(std::string_view name);

// By RFC 5424, with its length in front (RFC 5425 and RFC 6587).
std::string syslog_message(const AllocLogs& of, const Line& line, std::string_view host, int facility);
// A datagram of journald's native protocol.
std::string journal_message(const AllocLogs& of, const Line& line);

}  // namespace core::logs
