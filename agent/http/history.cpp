// SPDX-License-Identifier: MPL-2.0
#include "agent/http/history.h"

#include <algorithm>
#include <utility>

#include "agent/gateway_history.h"
#include "agent/gateway_log.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"

namespace agent::http {
namespace {

constexpr std::size_t kChangesPerPage = 1000;

// The read routes of these objects take the parameter `at`.
constexpr std::string_view kPathsWithPast[] = {"/v1/job",
                                               "/v1/node",
                                               "/v1/allocation",
                                               "/v1/evaluation",
                                               "/v1/deployment",
                                               "/v1/service",
                                               "/v1/scaling",
                                               "/v1/namespace",
                                               "/v1/vars",
                                               "/v1/volume",
                                               "/v1/plugin",
                                               "/v1/history",
                                               "/v1/acl/",
                                               "/v1/operator/autopilot/configuration",
                                               "/v1/operator/replay",
                                               "/v1/operator/scheduler/configuration"};
constexpr std::string_view kReadsWithBody[] = {"/v1/search", "/v1/search/fuzzy", "/v1/jobs/statuses",
                                               "/v1/operator/sql"};

bool has_past(const Route& route) {
  if (std::find(std::begin(kReadsWithBody), std::end(kReadsWithBody), route.path) != std::end(kReadsWithBody))
    return true;
  return route.methods == net::http::kGet && route.answers != For::node && !route.path.ends_with("/self") &&
         std::any_of(std::begin(kPathsWithPast), std::end(kPathsWithPast),
                     [&](auto path) { return route.path.starts_with(path); });
}

core::Result<std::optional<Moment>> moment_in(const Request& request, const char* name) {
  const auto text = request.query.get(name);
  if (!text) return std::optional<Moment>();
  if (const auto index = core::parse_integer<std::uint64_t>(*text))
    return std::optional(Moment{.index = core::Index{*index}});
  if (const auto time = core::parse_rfc3339(*text); time.ok()) return std::optional(Moment{.time = *time});
  return core::invalid("Invalid " + std::string(name) + ": " + core::quoted(*text) +
                       " is neither an index nor a time such as 2026-11-22T14:05:00Z");
}

// The origin of a change is shown only to management tokens, as the log is.
core::history::Sight sight_of(const Asker& asker) {
  if (asker.free()) return {};
  return {.jobs_in = [asker](std::string_view ns) { return may(asker, Right::read_job, ns); },
          .nodes = may(asker, Right::node_read, ""),
          .askers = false,
          .accessor = asker.identity->accessor,
          .variables =
              [asker](const std::string& ns, const std::string& path) {
                return may_variable(asker, {ns, path}, Right::variables_list);
              },
          .alerts = may(asker, Right::operator_read, "") && may(asker, Right::node_read, ""),
          .volumes_in = [asker](std::string_view ns) { return may(asker, Right::host_volume_read, ns); }};
}

core::Result<History::View> view_of(const Call& call) {
  if (call.api().history == nullptr)
    return core::Error{core::Errc::unsupported, "this agent is not a server: it has no history"};
  TRY(const auto at, moment_in(call.request(), "at"));
  return History::View{.at = at.value_or(Moment{}),
                       .stale = call.request().query.get("stale").value_or("false") != "false",
                       .sight = sight_of(call.asker())};
}

History::Done answering(const Call& call) {
  return [call](core::Result<std::string> json) {
    json.ok() ? call.ok(std::move(*json)) : call.fail(json.error());
  };
}

// Reads the state of one moment, and changes nothing.
class PastGateway final : public Gateway {
 public:
  PastGateway(const Api& api, History::View view)
      : now_(api.gateway), history_(*api.history), view_(std::move(view)) {}

  void query(core::server::Query query, net::uv::Done<core::server::QueryAnswer> done) override {
    history_.query(view_, std::move(query), std::move(done));
  }
  void identify(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done) override {
    now_.identify(secret, std::move(done));
  }
  std::vector<std::string> names(core::model::RecordKind kind) const override { return now_.names(kind); }

  void command(core::server::Command, net::uv::Done<core::server::Answer> done) override { done(refusal()); }
  void leader(bool, net::uv::Done<std::string> done) override { done(refusal()); }
  void peers(net::uv::Done<std::vector<std::string>> done) override { done(refusal()); }
  void save_state(bool, net::uv::Done<SavedState> done) override { done(refusal()); }
  void restore_state(ByteSource, RestoreOptions, net::uv::Done<Restoration> done) override {
    done(refusal());
  }
  void read_log(core::Index, net::uv::Done<LogPage> done) override { done(refusal()); }
  void remove_server(core::server::ServerName, net::uv::Done<core::Unit> done) override { done(refusal()); }
  void hand_over(core::server::ServerName, net::uv::Done<core::server::HandedOver> done) override {
    done(refusal());
  }

  static core::Error refusal() {
    return core::invalid(
        "the query parameter \"at\" is not supported by this route: only state that the servers store has a "
        "history, and secrets have none");
  }

 private:
  Gateway& now_;
  History& history_;
  History::View view_;
};

core::Result<std::size_t> changes_per_page(const Request& request) {
  const auto text = request.query.get("per_page");
  const auto count = text ? core::parse_integer<std::size_t>(*text) : kChangesPerPage;
  if (!count || *count == 0 || *count > core::limits::kChangesPerPageMax)
    return core::invalid("per_page must be a number from 1 to " +
                         std::to_string(core::limits::kChangesPerPageMax));
  return *count;
}

}  // namespace

void answer_at_its_moment(const Call& call, const Route& route, void (*answer)(const Call&, const Route&)) {
  if (!call.request().query.has("at")) return answer(call, route);
  if (!has_past(route)) return call.fail(PastGateway::refusal());
  if (call.elsewhere()) return;
  if (!call.api().self.server) return call.pass_on(call.api().self.region);
  auto view = view_of(call);
  if (!view.ok()) return call.fail(view.error());
  const auto past = call.in_past(std::make_shared<PastGateway>(call.api(), std::move(*view)));
  if (!route.path.starts_with("/v1/acl/")) return answer(past, route);
  // A token may read its own policies, but one of the same name may have been somebody else's then.
  past.authorize(Right::management, "", [&route, answer](const Call& allowed) { answer(allowed, route); });
}

void sql_of_the_past(const Call& call, std::string sql, core::Duration allowed) {
  auto view = view_of(call);
  if (!view.ok()) return call.fail(view.error());
  call.api().history->sql(std::move(*view), std::move(sql), allowed, answering(call));
}

core::Status history_reach(const Call& call) {
  TRY(auto view, view_of(call));
  call.api().history->locate(std::move(view), answering(call));
  return core::ok_status();
}

core::Status history_changes(const Call& call) {
  TRY(auto view, view_of(call));
  TRY(const auto since, moment_in(call.request(), "since"));
  TRY(const auto count, changes_per_page(call.request()));
  const bool everywhere = call.id().empty() && call.request().query.get("namespace").value_or("").empty();
  call.api().history->changes(std::move(view), {everywhere ? "*" : call.ns(), call.id()}, since, count,
                              answering(call));
  return core::ok_status();
}

core::Status history_why(const Call& call) {
  TRY(auto view, view_of(call));
  call.api().history->why(std::move(view), {call.ns(), call.id()}, answering(call));
  return core::ok_status();
}

core::Status history_diff(const Call& call) {
  TRY(auto view, view_of(call));
  TRY(const auto since, moment_in(call.request(), "since"));
  if (!since) return core::invalid("missing query parameter \"since\": the index or time to compare with");
  call.api().history->difference(std::move(view), *since, answering(call));
  return core::ok_status();
}

core::Status operator_replay(const Call& call) {
  TRY(auto view, view_of(call));
  const auto after = call.request().query.get("verify_after");
  if (!after) {
    call.api().history->replay(std::move(view), answering(call));
    return core::ok_status();
  }
  const auto index = core::parse_integer<std::uint64_t>(*after);
  if (!index || call.request().query.has("at"))
    return core::invalid("verify_after must be an index, and cannot be combined with \"at\"");
  call.api().history->verify(core::Index{*index}, answering(call));
  return core::ok_status();
}

}  // namespace agent::http
