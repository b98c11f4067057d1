// SPDX-License-Identifier: MPL-2.0
// A plugin and servers that do as they are told and write down what was asked of them.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/csi/calls.h"
#include "agent/client/csi/servers.h"
#include "core/model/job/job.h"
#include "tests/support/grpc_server.h"
#include "tests/support/temp_dir.h"
#include "tests/support/test_loop.h"

namespace test {

namespace csi = agent::client::csi;
using Story = std::vector<std::string>;

// Answers every call with an empty message unless the test says another answer.
class FakePlugin {
 public:
  FakePlugin(net::uv::Loop& loop, const std::string& socket, Story& story)
      : server_(loop, socket, [this, &story](const std::string& method, const core::Bytes& message) {
          const auto name = method.substr(method.rfind('/') + 1);
          story.push_back(name);
          messages[name] = message;
          if (on_call) on_call(name);
          const auto reply = replies.find(name);
          return reply == replies.end() ? support::GrpcReply{} : reply->second;
        }) {}
  // As it was last asked.
  template <class Request>
  Request asked() const {
    const std::string method = Request::kMethod;
    const auto found = messages.find(method.substr(method.rfind('/') + 1));
    REQUIRE(found != messages.end());
    auto message = net::grpc::from_protobuf<Request>(found->second);
    REQUIRE(message.ok());
    return std::move(*message);
  }

  std::map<std::string, support::GrpcReply> replies;
  std::map<std::string, core::Bytes> messages;
  std::function<void(const std::string&)> on_call;

 private:
  support::GrpcServer server_;
};

class FakeServers final : public csi::Servers {
 public:
  FakeServers(net::uv::Loop& loop, Story& story) : loop_(loop), story_(story) {}

  void claim(const core::AllocId&, const std::string& volume,
             net::uv::Done<core::server::ClaimedCsiVolume> done) override {
    story_.push_back("claim " + volume);
    if (refusals > 0) {
      --refusals;
      return loop_.defer([done = std::move(done), error = refusal]() mutable { done(error); });
    }
    loop_.defer([done = std::move(done), answer = claimed]() mutable { done(answer); });
  }
  void release(const core::AllocId& alloc, const std::string& ns, const std::string& volume_id,
               net::uv::Done<core::Unit> done) override {
    story_.push_back("release " + alloc.text + " " + ns + "/" + volume_id);
    loop_.defer([this, done = std::move(done)]() mutable {
      done(core::Unit{});
      if (on_released) on_released();
    });
  }
  void fetch_work(core::Index seen, net::uv::Done<core::server::FetchedCsiWork> done) override {
    if (seen == work.index) {
      waiting.push_back(std::move(done));  // until there is other work
      return;
    }
    loop_.defer([done = std::move(done), answer = work]() mutable { done(answer); });
  }
  void report(core::server::ReportCsiWork report, net::uv::Done<core::Unit> done) override {
    reports.push_back(std::move(report));
    loop_.defer([this, done = std::move(done)]() mutable {
      done(core::Unit{});
      if (on_report) on_report();
    });
  }

  core::server::ClaimedCsiVolume claimed;
  int refusals = 0;
  core::Error refusal;
  core::server::FetchedCsiWork work;
  std::vector<net::uv::Done<core::server::FetchedCsiWork>> waiting;
  std::vector<core::server::ReportCsiWork> reports;
  std::function<void()> on_released, on_report;

 private:
  net::uv::Loop& loop_;
  Story& story_;
};

}  // namespace test
