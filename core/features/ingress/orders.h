// SPDX-License-Identifier: MPL-2.0
// When a certificate is ordered, and what a failed order says. The pauses keep within the rate limits of
// Let's Encrypt. All that they depend on is in the records, so a new leader keeps them too.
#pragma once

#include <string>
#include <vector>

#include "core/features/ingress/records.h"

namespace core::ingress {

// Why no order can succeed, whatever the CA says; empty if one can.
std::string obstacle(const Settings& settings, const std::string& host);
// When two thirds of its life have passed.
WallTime renewal_time(const Issued& issued);
// The earliest time of the next order for this certificate.
WallTime next_order_time(const Certificate& certificate, const Settings& settings);
// The earliest time that the limit on failures allows.
WallTime allowed_time(const Certificate& certificate);
// The earliest time at which the cluster may order any certificate.
WallTime cluster_order_time(const Book& book);
// When the record of a host that no job asks for has lost its use.
WallTime forget_time(const Certificate& certificate);

Certificate with_order(Certificate certificate, Order order);
Certificate with_success(Certificate certificate, Issued issued, const Settings& settings, WallTime now);
struct Failure {
  std::string cause;
  WallTime retry_after = {};  // as the CA asks
};
Certificate with_failure(Certificate certificate, const Failure& failure, WallTime now);

// Empty if the output of lego names none.
std::string address_tried_by_ca(const std::string& output);
// `output`: the end of what lego has printed. `resolved`: the host's addresses, as lego's node sees them.
// `reaching_proxy`: those of them that lead to a proxy, perhaps through NAT.
Failure failure_of(const model::StateView& view, const Settings& settings, const std::string& host,
                   const std::string& output, std::vector<std::string> resolved,
                   const std::vector<std::string>& reaching_proxy = {});

}  // namespace core::ingress
