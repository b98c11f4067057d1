// SPDX-License-Identifier: MPL-2.0
// The HTTP API over a cluster and a node that answer what a test says, and remember what they were asked.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/gateway_log.h"
#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "tests/support/http_loopback.h"
#include "tests/support/temp_dir.h"

namespace test {

namespace cs = core::server;
using net::http::Method;

template <class Kind>
inline constexpr std::size_t kKind = cs::QueryKinds::kIndexOf<Kind>;

class FakeGateway : public agent::Gateway {
 public:
  void command(cs::Command command, net::uv::Done<cs::Answer> done) override {
    commands.push_back(std::move(command));
    done(cs::Answer{});
  }
  void query(cs::Query query, net::uv::Done<cs::QueryAnswer> done) override {
    queries.push_back(query);
    cs::QueryAnswer answer;
    answer.index = core::Index{7};
    if (const auto found = answers.find(query.request.index()); found != answers.end())
      answer.json = std::make_shared<const std::string>(found->second);
    if (query.next_token.empty())
      if (const auto next = pages.find(query.request.index()); next != pages.end())
        answer.next_token = next->second;
    if (const auto refused = errors.find(query.request.index()); refused != errors.end())
      return done(refused->second);
    done(std::move(answer));
  }
  void leader(bool, net::uv::Done<std::string> done) override { done(std::string("127.0.0.1:4647")); }
  void peers(net::uv::Done<std::vector<std::string>> done) override {
    done(std::vector<std::string>{"127.0.0.1:4647"});
  }

  void save_state(bool, net::uv::Done<agent::SavedState> done) override {
    done(core::Error{core::Errc::no_leader, "No cluster leader"});
  }
  void restore_state(agent::ByteSource snapshot, agent::RestoreOptions,
                     net::uv::Done<agent::Restoration> done) override {
    snapshot([done = std::move(done)](const core::Result<core::Bytes>& bytes) mutable {
      if (*bytes != "sound") return done(core::Error{core::Errc::rejected, "no trailer at the end"});
      done(agent::Restoration{core::Index{9}});
    });
  }

  void read_log(core::Index from, net::uv::Done<agent::LogPage> done) override {
    agent::LogPage page{.entries = {}, .committed = log.empty() ? core::Index{} : log.back().id.index};
    for (const auto& entry : log)
      if (entry.id.index >= from) page.entries.push_back(entry);
    done(std::move(page));
  }
  void remove_server(cs::ServerName which, net::uv::Done<core::Unit> done) override {
    removed.push_back(std::move(which));
    done(core::Unit{});
  }
  void hand_over(cs::ServerName to, net::uv::Done<cs::HandedOver> done) override {
    done(cs::HandedOver{.from = {core::ServerId{"a"}, "10.0.0.1:4647"}, .to = std::move(to), .noop = false});
  }

  void identify(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done) override {
    const auto found = people.find(std::string(secret));
    if (found == people.end()) return done(core::Error{core::Errc::denied, "ACL token not found"});
    done(found->second);
  }

  std::map<std::string, core::acl::IdentityPtr> people;  // by secret
  std::vector<core::raft::Entry> log;
  std::vector<cs::ServerName> removed;
  std::map<std::size_t, std::string> answers;  // others are missing
  std::map<std::size_t, std::string> pages;    // of answers that have a second page: where it begins
  std::map<std::size_t, core::Error> errors;
  std::vector<cs::Query> queries;
  std::vector<cs::Command> commands;
};

// A node with one allocation "a1" of one task "web".
class FakeNode final : public agent::client::LocalNode {
 public:
  core::model::CheckResults checks(const core::AllocId&) const override { return checked; }
  core::model::CheckResults checked;
  FakeNode() {
    node_.id.text = "n1";
    node_.secret_id = "secret";
    auto alloc = std::make_shared<core::model::Allocation>();
    alloc->id.text = "a1";
    alloc->job_id.text = "web";
    alloc->task_group = "g";
    core::model::Job job;
    job.groups.emplace_back().name = "g";
    auto& task = job.groups.front().tasks.emplace_back();
    task.name = "web";
    task.actions.push_back({.name = "greet", .command = "echo", .args = {"hello"}});
    alloc->job = std::make_shared<const core::model::Job>(std::move(job));
    alloc_ = std::move(alloc);
    states["web"].state = core::model::TaskStatus::running;
  }
  void run_with(const std::string& driver) {
    auto alloc = *alloc_;
    auto job = *alloc.job;
    job.groups.front().tasks.front().driver = driver;
    alloc.job = std::make_shared<const core::model::Job>(std::move(job));
    alloc_ = std::make_shared<const core::model::Allocation>(std::move(alloc));
  }
  void order_stop() {
    auto alloc = *alloc_;
    alloc.desired_status = core::model::DesiredStatus::stop;
    alloc_ = std::make_shared<const core::model::Allocation>(std::move(alloc));
  }
  const core::model::Node& node() const override { return node_; }
  const agent::client::NodeMeta& meta() const override { return meta_; }
  void change_meta(agent::client::MetaChanges changes, net::uv::Done<agent::client::NodeMeta> done) override {
    for (auto& [key, value] : changes) meta_.changed.insert_or_assign(key, std::move(value));
    done(meta_);
  }
  core::model::AllocPtr alloc(const core::AllocId& id) const override {
    return id == alloc_->id ? alloc_ : nullptr;
  }
  core::model::TaskStates task_states(const core::AllocId&) const override { return states; }
  agent::client::AllocDir directory(const core::AllocId& id) const override {
    return {dir.path(), dir / "control", id};
  }
  std::map<std::string, agent::client::ReadUse> use(const core::AllocId&) const override {
    std::map<std::string, agent::client::ReadUse> readers;
    for (const auto& [task, use] : uses)
      readers[task] = [measured = use] { return core::Result<agent::client::TaskUse>(measured); };
    return readers;
  }
  core::Result<std::unique_ptr<agent::client::CommandSession>> open_inside(
      const agent::client::RemoteCommand& command, agent::client::SessionOutlets outlets) override {
    return open_command(command, std::move(outlets));
  }
  std::function<core::Result<std::unique_ptr<agent::client::CommandSession>>(
      const agent::client::RemoteCommand&, agent::client::SessionOutlets)>
      open_command;
  const std::string& alloc_root() const override { return dir.path(); }
  void ask(core::client::Input wish, std::function<void()> done) override {
    wishes.push_back(std::move(wish));
    done();
  }
  void collect(const core::AllocId& only, std::function<void()> done) override {
    ask(core::client::CollectAsked{only}, std::move(done));
  }

  TempDir dir;
  core::model::TaskStates states;
  std::map<std::string, agent::client::TaskUse> uses;
  std::vector<core::client::Input> wishes;

 private:
  core::model::Node node_;
  agent::client::NodeMeta meta_{.configured = {{"rack", "r1"}}, .changed = {}};
  core::model::AllocPtr alloc_;
};

class HttpRig {
 public:
  // With a node of its own, or without.
  explicit HttpRig(bool with_node = true) {
    api.self.region = "global";
    api.self.server = true;
    if (with_node) {
      own.emplace(http.t.loop, node, streams.worker);
      api.own_node = &*own;
    }
  }
  net::http::Response get(const std::string& target) { return http.call(Method::get, target); }
  net::http::Response put(const std::string& target, const std::string& body = "") {
    return http.call(Method::put, target, body);
  }
  // As a v0.1.2 client calls: it names only Go.
  net::http::Response get_old(const std::string& target) {
    net::http::Outgoing request{.method = Method::get, .target = target};
    request.headers.add("User-Agent", "Go 1.1 package http");
    auto response = http.try_call(std::move(request));
    REQUIRE(response.ok());
    return std::move(response).value();
  }

  FakeGateway gateway;
  FakeNode node;
  support::HttpLoopback http{[this](net::http::Request request, net::http::Responder responder) {
    router.dispatch(std::move(request), std::move(responder));
  }};
  agent::http::Streams streams{http.t.loop};
  agent::http::Api api{.gateway = gateway, .self = {}, .streams = streams, .extra_headers = {}};
  net::http::Router router = agent::http::routes(api);
  std::optional<agent::http::OwnNode> own;
};

}  // namespace test
