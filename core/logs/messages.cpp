// SPDX-License-Identifier: MPL-2.0
#include "core/logs/messages.h"

#include <array>
#include <format>

#include "core/base/text/ascii.h"
#include "core/base/text/utf8.h"

namespace core::logs {
namespace {

// As in Docker, standard error is "err" and standard output "info". An event is a warning of the agent.
int severity_of(const Line& line) { return !line.event.empty() ? 4 : line.is_stderr ? 3 : 6; }

// A job's author chooses the names. A message that is too long for a datagram would hold up all later ones.
std::string_view field_value(std::string_view name) { return name.substr(0, 512); }

std::array<std::pair<std::string_view, std::string_view>, 6> message_fields(const AllocLogs& of,
                                                                            const Line& line) {
  return {{{"namespace", field_value(of.ns)},
           {"job", field_value(of.job)},
           {"group", field_value(of.group)},
           {"task", field_value(line.task)},
           {"alloc_id", of.alloc},
           {"stream", line.is_stderr ? "stderr" : "stdout"}}};
}

// Receivers make file names of these.
std::string header_word(std::string_view text, std::size_t size_max) {
  std::string out(text.substr(0, size_max));
  for (auto& c : out)
    if (c <= ' ' || c > '~' || c == '/') c = '_';
  return out.empty() ? "-" : out;
}

std::string_view program_of(const AllocLogs& of) {
  return field_value(of.parent.empty() ? of.job : of.parent);
}

void add_journal_field(std::string& out, std::string_view name, std::string_view value) {
  out += name;
  if (value.find('\n') == std::string_view::npos) {
    out += '=';
  } else {
    out += '\n';
    for (int shift = 0; shift < 64; shift += 8)
      out += static_cast<char>(std::uint64_t{value.size()} >> shift & 0xff);
  }
  (out += value) += '\n';
}

}  // namespace

Result<SyslogAddress> parse_syslog_address(std::string_view text) {
  const bool tls = text.starts_with("tls://");
  if (tls || text.starts_with("tcp://"))
    if (auto server = parse_host_port(text.substr(6), tls ? 6514 : 514);
        server.ok() && server->port != 0 && server->host.find_first_of("/@ ") == std::string::npos)
      return SyslogAddress{std::move(*server), tls};
  return invalid("must be tcp://host[:port] or tls://host[:port], not " + quoted(text));
}

std::optional<int> syslog_facility(std::string_view name) {
  constexpr std::string_view kNames[] = {"kern", "user", "mail", "daemon", "auth",     "syslog",
                                         "lpr",  "news", "uucp", "cron",   "authpriv", "ftp"};
  for (int i = 0; i < static_cast<int>(std::size(kNames)); ++i)
    if (ascii::same_word(name, kNames[i])) return i;
  for (int i = 0; i < 8; ++i)
    if (ascii::same_word(name, "local" + std::to_string(i))) return 16 + i;
  return std::nullopt;
}

std::string syslog_message(const AllocLogs& of, const Line& line, std::string_view host, int facility) {
  const auto at = line.time.at;
  // 32473 is the enterprise number that RFC 5612 sets aside for examples.
  auto out = std::format("<{}>1 {} {} {} {} - [nomad@32473", facility * 8 + severity_of(line),
                         at.set() ? format_rfc3339({at.ns - at.ns % 1000}) : "-", header_word(host, 255),
                         header_word(program_of(of), 48), header_word(of.alloc, 8));
  for (const auto& [name, value] : message_fields(of, line)) {
    ((out += ' ') += name) += "=\"";
    for (const char c : utf8::repaired(value)) {
      if (c == '"' || c == '\\' || c == ']') out += '\\';
      out += c;
    }
    out += '"';
  }
  (out += "] ") += line.text;
  return std::to_string(out.size()) + " " + out;
}

std::string journal_message(const AllocLogs& of, const Line& line) {
  std::string out;
  add_journal_field(out, "MESSAGE", line.text);
  add_journal_field(out, "PRIORITY", std::to_string(severity_of(line)));
  add_journal_field(out, "SYSLOG_IDENTIFIER", program_of(of));
  add_journal_field(out, "SYSLOG_TIMESTAMP", format_rfc3339(line.time.at));
  for (const auto& [name, value] : message_fields(of, line)) {
    std::string upper = "NOMAD_";
    for (const char c : name) upper += c == '_' ? c : static_cast<char>(c - 'a' + 'A');
    add_journal_field(out, upper, value);
  }
  return out;
}

}  // namespace core::logs
