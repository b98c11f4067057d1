// SPDX-License-Identifier: MPL-2.0
// The part of the schema for dynamic host volumes. They are stored as records.
#pragma once

namespace store::state {

inline constexpr const char* kHostVolumeView = R"sql(
CREATE VIEW host_volumes AS
SELECT json_extract(doc, '$.Namespace') AS namespace, json_extract(doc, '$.Name') AS name, json_extract(doc, '$.ID') AS id,
       json_extract(doc, '$.PluginID') AS plugin_id, json_extract(doc, '$.NodeID') AS node_id, json_extract(doc, '$.HostPath') AS path,
       json_extract(doc, '$.State') AS state, create_index, modify_index
FROM record WHERE kind = 'host_volume' ORDER BY namespace, name, id;
)sql";

}  // namespace store::state
