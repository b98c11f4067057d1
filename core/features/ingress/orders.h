// SPDX-License-Identifier: MPL-2.0
// Decides when a certificate is ordered, and explains why an order has failed. The delays keep within the
// rate limits of Let's Encrypt. They depend only on stored records, so a new leader observes them too.
#pragma once

#include <string>
#include <vector>

#include "core/features/ingress/records.h"

namespace core::ingress {

// Why an order for the host cannot succeed, regardless of the CA. Empty if there is no such reason.
std::string obstacle(const Settings& settings, const std::string& host);
// The time at which two thirds of the certificate's lifetime have passed.
WallTime renewal_time(const Issued& issued);
// The earliest time of the next order for this certificate.
WallTime next_order_time(const Certificate& certificate, const Settings& settings);
// The earliest time of an order that the limit on failed orders per hour allows.
WallTime allowed_time(const Certificate& certificate);
// The earliest time at which the cluster may order any certificate.
WallTime cluster_order_time(const Book& book);
// When the record of a host that no job requests can be deleted: its certificate has expired, and no rate
// limit depends on it.
WallTime forget_time(const Certificate& certificate);

Certificate with_order(Certificate certificate, Order order);
Certificate with_success(Certificate certificate, Issued issued, const Settings& settings, WallTime now);
struct Failure {
  std::string cause;
  WallTime retry_after = {};  // the earliest retry that the CA allows
};
Certificate with_failure(Certificate certificate, const Failure& failure, WallTime now);

// True if the CA has named a time for the next order, and that is later than the usual delay and than `now`.
bool waits_for_ca(const Certificate& certificate, WallTime now);
// True if the last line of lego's output is the CA's refusal for a rate limit.
bool ends_with_rate_limit(const std::string& output);
// The IP address that the CA tried to reach, according to lego's output. Empty if the output names none.
std::string address_tried_by_ca(const std::string& output);
// `output`: the end of what lego has printed. `resolved`: the host's addresses, as lego's node sees them.
// `reaching_proxy`: those of them that lead to a proxy, perhaps through NAT.
Failure failure_of(const model::StateView& view, const Settings& settings, const std::string& host,
                   const std::string& output, std::vector<std::string> resolved,
                   const std::vector<std::string>& reaching_proxy = {});

}  // namespace core::ingress
