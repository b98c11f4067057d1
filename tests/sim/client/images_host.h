// SPDX-License-Identifier: MPL-2.0
// Does for core::client::images what a back end of the agent does, and checks its invariants.
#pragma once

#include "core/client/images/image_manager.h"
#include "tests/sim/client/machine.h"

namespace sim::client {

class ImagesHost {
 public:
  using Image = core::client::images::Image;
  // The image is waited for, and then held, until this is destroyed.
  using Use = std::shared_ptr<void>;

  // `own_store`: the store for containers without an engine.
  ImagesHost(Machine& machine, bool own_store);

  Use get(const core::model::Task& task, const std::string& login, Done<Image> done);
  Use hold(const Image& image);
  bool empty() const { return manager_.machine().empty(); }

 private:
  using Ticket = core::client::images::Ticket;
  using Wanted = core::client::images::Wanted;
  struct Waiter {
    Wanted wanted;
    Done<Image> done;
    core::Instant since;
    bool limited = false;  // the registry has answered its pull with status 429
  };

  Use released_with(Ticket ticket);
  void carry_out(core::client::images::Output& out);
  void begin(core::CallId call, const core::client::images::Find& request);
  void begin(core::CallId call, const core::client::images::Fetch& request);
  void begin(core::CallId call, const core::client::images::FetchCopy& request);
  void begin(core::CallId call, const core::client::images::Confirm& request);
  void begin(core::CallId call, const core::client::images::Survey& request);
  void begin(core::CallId call, const core::client::images::Remove& request);
  // The invariants. Each returns a description of the first violation, or an empty string.
  std::string check_fetch(const Waiter& waiter) const;
  std::string check_answer(const Waiter& waiter, const core::Result<Image>& image) const;
  std::string check_images_in_use() const;
  void check(std::string breach) const;

  Machine& machine_;
  bool own_store_;
  ImageStore& store_;
  Timers timers_;
  Ticket last_ticket_ = 0;
  std::map<Ticket, Waiter> waiters_;
  std::map<Ticket, Image> held_;
  std::map<core::CallId, Wanted> pulls_;
  std::map<std::string, core::Instant> failed_;  // by name: when a pull last ended without the image
  std::set<core::CallId> copying_;
  Stepper<core::client::images::ImageManager> manager_;
};

}  // namespace sim::client
