// SPDX-License-Identifier: MPL-2.0
// Runs core::client::images::ImageManager for one back end, and finds the logins for its pulls.
#pragma once

#include <deque>

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/images/image_name.h"
#include "agent/client/drivers/docker/images/logins.h"
#include "agent/client/drivers/images/export.h"
#include "core/base/log.h"
#include "core/client/images/image_manager.h"
#include "net/uv/pipe.h"
#include "net/uv/step_driver.h"

namespace agent::client::docker {

namespace manager = core::client::images;

class Images {
 public:
  struct Wanted {
    ImageName name;
    std::shared_ptr<net::uv::Descriptor> archive;  // open file to load the image from; may be null
    bool force_pull = false;
    core::Duration timeout{};
    std::optional<Login> login;  // from the task's configuration
    bool may_lack_login = false;
    std::string ns = {}, control_dir = {};  // of the task
    core::AllocId alloc = {};
    images::Supply* supply = nullptr;  // null: there are no pushed images, and no logins of namespaces
    // For a pushed image: its digest and the task's name for it. `name` is then made from the digest.
    std::string pushed = {}, shown = {};
    std::optional<images::Supplied> blobs = {};  // of a pushed image, for BackEnd::fetch()
    bool refresh = false;                        // asks the registry first, as for the tag "latest"
    // The name under which the cluster may keep a copy, for when the registry fails. Empty: none is used.
    std::string kept_as = {};
    bool may_be_exported = false;  // soon after the pull
    // The user relies on the image's digest in its registry: see manager::Image::doubt.
    enum class Digest { unused, pinned, exported } digest = Digest::unused;
    bool has_private_login = false;  // for the back end: `login` is the task's or the namespace's
  };
  using Say = std::function<void(const std::string&)>;  // progress messages
  // The image is not removed while a copy of this exists.
  using Held = std::shared_ptr<const manager::Image>;

  // Carries out the requests of core/client/images/io.h. Callbacks may be called at once. Destroying a
  // result, which may be null, cancels the work.
  class BackEnd {
   public:
    using Found = net::uv::Done<manager::Image>;
    virtual ~BackEnd() = default;
    virtual std::unique_ptr<SetupStep> find(const Wanted& wanted, Found done) = 0;
    // `wanted.login` is the task's or the node's.
    virtual std::unique_ptr<SetupStep> fetch(const Wanted& wanted, Say progress, Found done) = 0;
    // Asks whether the registry gives the image's digest. `wanted.login` is as for fetch().
    virtual std::unique_ptr<SetupStep> confirm(const Wanted& wanted, const manager::Image& image,
                                               net::uv::Done<core::Unit> done) = 0;
    // The image's digest in its registry; empty if it is not from one.
    virtual std::string digest_of(const manager::Image& image) const = 0;
    // Writes the image's blobs. `wanted.login` is as for fetch().
    virtual std::unique_ptr<SetupStep> save(const Wanted& wanted, const manager::Image& image,
                                            const images::ExportRequest& request,
                                            net::uv::Done<core::model::ImageContent> done) = 0;
    virtual manager::Stock survey() const { return {}; }
    virtual std::unique_ptr<SetupStep> remove(const manager::Remove& request,
                                              net::uv::Done<manager::Removed> done) = 0;
    virtual void note_use(const std::string& /*name*/) const {}
  };

  // `back_end` and `settings` must outlive the object. `own_store`: see ImageManager::Settings.
  // `access_file` keeps the manager::AccessList.
  Images(net::uv::Loop& loop, BackEnd& back_end, const config::DockerSettings& settings, bool own_store,
         std::string access_file, core::Logger logger);

  // Destroying the result cancels the wait. The callbacks run in loop turns of their own.
  std::unique_ptr<SetupStep> get(Wanted wanted, Say say, net::uv::Done<Held> done);
  // See images::Exporter.
  std::unique_ptr<SetupStep> export_image(images::ExportRequest request,
                                          net::uv::Done<images::Exported> done);
  Held hold(manager::Image image);
  // A container of the namespace has the image, so its task may start again without the registry.
  void adopt(manager::Image image, std::string ns) {
    machine_.tell(manager::Adopt{std::move(image), std::move(ns)});
  }
  manager::Listing list() const { return machine_.machine().with_holders(back_end_.survey().images); }
  // Removes all unused images, and gives their list. Errc::busy during a pull.
  void prune(net::uv::Done<manager::Listing> done);

 private:
  class Export;
  struct Waiter {
    Wanted wanted;
    Say say;
    BackEnd::Found done;
  };
  std::shared_ptr<manager::Image> released_with(manager::Ticket ticket);
  void carry_out(manager::Output& out);
  void store_access();
  void begin(core::CallId call, const manager::Find& request);
  void begin(core::CallId call, const manager::Fetch& request);
  void begin(core::CallId call, const manager::FetchCopy& request);
  void begin(core::CallId call, const manager::Confirm& request);
  // Gives `wanted` with the login for its registry. `asked_servers` fails if they have not said whether the
  // namespace has one.
  using LoggedIn = std::function<void(const core::Result<Wanted>& wanted, const core::Status& asked_servers)>;
  void log_in(Wanted wanted, const LoggedIn& done);
  void fetch_pushed(core::CallId call, const Wanted& wanted);
  Say progress_of(core::CallId call);
  void begin(core::CallId call, const manager::Survey& request);
  void begin(core::CallId call, const manager::Remove& request);
  template <class T>
  net::uv::Done<T> reply(core::CallId call);

  net::uv::Loop& loop_;
  BackEnd& back_end_;
  std::string access_file_;
  core::Logger log_;
  std::optional<manager::AccessList> unstored_access_;
  Logins logins_;
  // The logins in the configuration of tasks, by namespace and repository, for the exports of their images.
  std::map<std::pair<std::string, std::string>, Login> task_logins_;
  manager::Ticket last_ticket_ = 0;
  std::map<manager::Ticket, Waiter> waiters_;
  std::deque<net::uv::Done<manager::Listing>> prunes_;
  std::map<core::CallId, std::unique_ptr<SetupStep>> calls_;
  net::uv::StepDriver<manager::ImageManager> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::docker
