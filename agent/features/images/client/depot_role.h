// SPDX-License-Identifier: MPL-2.0
// Runs core::client::depot::Depot: asks the servers, fetches blobs from other nodes, and stores them. Also
// takes the blobs that users push to this node, and reads those that other nodes ask for.
#pragma once

#include "agent/client/drivers/images/export.h"
#include "agent/features/images/client/blob_store.h"
#include "core/base/log.h"
#include "core/features/images/client/depot.h"
#include "core/features/images/model/node_api.h"
#include "net/http/client/client.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/step_driver.h"

namespace agent::client {
class ServerLink;
}

namespace agent::client::images {

namespace depot = core::client::depot;

class DepotRole final : public Supply {
 public:
  // `link` must outlive the object. `other_agents` gives the TLS context for requests to agents that use
  // https, and may be unset.
  DepotRole(net::uv::Loop& loop, std::string directory, ServerLink& link,
            std::function<net::tls::ContextPtr()> other_agents, core::Logger logger);

  std::unique_ptr<SetupStep> get(const core::model::ImageKey& image,
                                 std::function<void(const std::string&)> progress,
                                 net::uv::Done<Supplied> done) override;
  void login(const core::AllocId& alloc, const std::string& registry,
             net::uv::Done<core::model::RegistryLogin> done) override;

  void find_kept(const core::AllocId& alloc, const std::string& name,
                 net::uv::Done<core::model::ImageKey> done) override;

  // Gives the driver of that name, or null. Setting another function cancels the export that is under way.
  using FindExporter = std::function<Exporter*(const std::string& driver)>;
  void export_with(FindExporter find);

  // For the HTTP API; see BlobStore. `gzipped`: the part is compressed.
  void missing(const std::string& ns, depot::Blobs blobs, net::uv::Done<depot::Missing> done);
  void write(const std::string& ns, const core::model::ImageBlob& blob, std::uint64_t offset,
             core::Bytes part, bool gzipped, net::uv::Done<std::uint64_t> done);
  void read(const std::string& ns, const std::string& digest, std::uint64_t offset, std::size_t length,
            net::uv::Done<core::Bytes> done);

 private:
  struct Waiter {
    std::string ns;
    std::function<void(const std::string&)> progress;
    net::uv::Done<Supplied> done;
  };
  void carry_out(depot::Output& out);
  template <class Answer, class Request>
  void ask(core::CallId call, Request request);
  void begin(core::CallId call, const depot::List& request);
  void begin(core::CallId call, const depot::Locate& request);
  void begin(core::CallId call, const depot::Report& request);
  void begin(core::CallId call, const depot::Check& request);
  void begin(core::CallId call, const depot::Copy& request);
  void begin(core::CallId call, const depot::Sweep& request);
  void begin(core::CallId call, const depot::Export& request);
  void begin(core::CallId call, const depot::Adopt& request);
  void begin(core::CallId call, const depot::ReportExport& request);
  void begin(core::CallId call, const depot::MeasureDisk& request);
  std::string export_directory(core::CallId call) const { return exports_ + "/" + std::to_string(call); }
  void end_export(core::CallId call, const core::Result<Exported>& result);
  void store_part(core::CallId call, const depot::Copy& request,
                  const core::Result<net::http::Response>& answer);

  net::uv::Loop& loop_;
  std::string exports_;  // the directory for blobs that drivers are writing
  BlobStore store_;
  ServerLink& link_;
  std::function<net::tls::ContextPtr()> other_agents_;
  core::Logger log_;
  net::uv::LazyWorker writer_, reader_;
  net::http::Client direct_, tunneled_;  // each keeps its own connections to an address
  depot::Ticket last_ticket_ = 0;
  std::map<depot::Ticket, Waiter> waiters_;
  FindExporter find_exporter_;
  std::map<core::CallId, std::unique_ptr<SetupStep>> exporting_;
  net::uv::StepDriver<depot::Depot> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::images
