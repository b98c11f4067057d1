// SPDX-License-Identifier: MPL-2.0
// service: the cluster's own service catalogue.
#include "store/state/tables/rows.h"

namespace store::state {

Status write_service(RowWriter& rows, const std::string& id, const Dirty::ServiceMark& mark) {
  if (!mark.fresh) TRY(rows.remove(kServiceTable, "id = ?1", {id}));
  if (!mark.now) return core::ok_status();
  const auto& service = *mark.now;
  const auto tags = service.tags.empty() ? std::string("[]") : core::to_json(service.tags);
  TRY(rows.insert(kServiceTable, {.id = service.id,
                                  .ns = service.ns,
                                  .name = service.service_name,
                                  .node_id = service.node_id.text,
                                  .datacenter = service.datacenter,
                                  .job_id = service.job_id.text,
                                  .alloc_id = service.alloc_id.text,
                                  .tags = tags,
                                  .address = service.address,
                                  .port = service.port,
                                  .create_index = service.create_index.value,
                                  .modify_index = service.modify_index.value,
                                  .meta = json_if(!service.meta.empty(), service.meta)}));
  return core::ok_status();
}

Result<model::ServiceRegistration> read_service(const ServiceRow& row) {
  model::ServiceRegistration out{.id = std::string(row.id),
                                 .service_name = std::string(row.name),
                                 .ns = std::string(row.ns),
                                 .node_id = {std::string(row.node_id)},
                                 .datacenter = std::string(row.datacenter),
                                 .job_id = {std::string(row.job_id)},
                                 .alloc_id = {std::string(row.alloc_id)},
                                 .tags = {},
                                 .address = std::string(row.address),
                                 .port = row.port,
                                 .create_index = {row.create_index},
                                 .modify_index = {row.modify_index}};
  TRY(read_json(row.tags, out.tags));
  if (row.meta) TRY(read_json(*row.meta, out.meta));
  return out;
}

Status load_services(Connection& db, model::Cluster& cluster) {
  Loaded loaded(cluster);
  return load_table(db, kServiceTable, [&](const ServiceRow& row) -> Status {
    TRY(auto service, read_service(row));
    const auto index = service.modify_index;
    loaded.add(index,
               model::ServiceChanged{std::make_shared<const model::ServiceRegistration>(std::move(service))});
    return core::ok_status();
  });
}

}  // namespace store::state
