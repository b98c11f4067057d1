// SPDX-License-Identifier: MPL-2.0
#include "agent/client/logs/forwarding.h"

#include "core/logs/messages.h"

namespace agent::client {

using core::logs::Forwarder;

std::vector<std::unique_ptr<LogForwarding>> LogForwarding::start(net::uv::Loop& loop,
                                                                 const config::TaskLogs& settings,
                                                                 const Node& node,
                                                                 const core::Logger& logger) {
  std::vector<std::unique_ptr<LogForwarding>> out;
  if (settings.journald.value_or(false)) {
    const auto socket =
        settings.journald_socket.empty() ? "/run/systemd/journal/socket" : settings.journald_socket;
    out.push_back(std::make_unique<LogForwarding>(
        loop, node, "journald", core::logs::journal_message,
        [&loop, socket](LogReceiver::Tell tell) { return connect_to_journal(loop, socket, std::move(tell)); },
        logger));
  }
  if (const auto& syslog = settings.syslog; !syslog.address.empty()) {
    const int facility = *core::logs::syslog_facility(syslog.facility.empty() ? "daemon" : syslog.facility);
    out.push_back(std::make_unique<LogForwarding>(
        loop, node, "syslog",
        [host = node.name, facility](const auto& of, const auto& line) {
          return core::logs::syslog_message(of, line, host, facility);
        },
        [&loop, syslog](LogReceiver::Tell tell) { return connect_to_syslog(loop, syslog, std::move(tell)); },
        logger));
  }
  return out;
}

LogForwarding::LogForwarding(net::uv::Loop& loop, const Node& node, std::string receiver,
                             LogTails::Format format, Connect connect, core::Logger logger)
    : loop_(loop),
      name_(std::move(receiver)),
      kept_(node.kept),
      live_(node.live),
      connect_(std::move(connect)),
      log_(std::move(logger)),
      sent_(node.metrics.counter("nomad.client.task_logs.sent_lines", {{"receiver", name_}})),
      dropped_(node.metrics.counter("nomad.client.task_logs.dropped_bytes", {{"receiver", name_}})),
      failing_(node.metrics.gauge("nomad.client.task_logs.receiver_failing", {{"receiver", name_}})),
      tails_(std::make_shared<LogTails>(node.kept->view(), name_, std::move(format))),
      worker_(loop, {.name = "log-forwarding"}),
      forwarder_(loop, [this](Forwarder::Output& out) { carry_out(out); }) {
  forwarder_.tell_soon(Forwarder::Wake{});
}

void LogForwarding::carry_out(Forwarder::Output& out) {
  for (const auto& warning : out.warnings)
    LOG(log_, warn, "forwarding of task logs is behind", {"receiver", name_}, {"error", warning});
  if (out.recovered) LOG(log_, info, "task logs are forwarded again", {"receiver", name_});
  failing_.set(forwarder_.machine().in_trouble() ? 1 : 0);
  if (out.disconnect) receiver_.reset();
  if (out.connect)
    receiver_ = connect_([this](Forwarder::Input input) {
      if (const auto* sent = std::get_if<Forwarder::Sent>(&input))
        sent_.add(static_cast<double>(sent->messages));
      forwarder_.tell(std::move(input));
    });
  if (!out.send.empty()) receiver_->send(std::move(out.send));
  if (out.read == Forwarder::Reading::none) return;
  // Only one read is under way, so the queue has room.
  (void)worker_.submit(
      [tails = tails_, kept = kept_->view(), live = live_(), reading = out.read, now = loop_.wall()]()
          -> core::Result<Forwarder::Read> { return tails->read(kept, live, reading, now); },
      [this](core::Result<Forwarder::Read> read) {
        dropped_.add(static_cast<double>(read->dropped_bytes));
        forwarder_.tell(std::move(*read));
      });
}

}  // namespace agent::client
