// SPDX-License-Identifier: MPL-2.0
#include "store/state/tables/schema.h"

#include <array>
#include <string>

#include "core/base/digests/digest.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "store/state/tables/row_writer.h"
#include "store/state/tables/schema_host_volumes.h"
#include "store/state/tables/table_sql.h"

namespace store::state {

namespace model = core::model;

namespace {

using core::Errc;
using core::Error;
using core::Status;

constexpr const char* kIndexes = R"sql(
CREATE INDEX eval_by_job ON eval (namespace, job_id);
CREATE INDEX alloc_by_node ON alloc (node_id);
CREATE INDEX alloc_by_job ON alloc (namespace, job_id);
CREATE INDEX alloc_by_eval ON alloc (eval_id);
)sql";

// The number of rows of each table and the sum of their digests (row_digest.h).
constexpr const char* kRowSums = R"sql(
CREATE TABLE row_sum (
  name TEXT    PRIMARY KEY,
  rows INTEGER NOT NULL,
  sum  INTEGER NOT NULL
) WITHOUT ROWID;
)sql";

constexpr const char* kServiceIndexes = R"sql(
CREATE INDEX service_by_name ON service (namespace, name);
CREATE INDEX service_by_alloc ON service (alloc_id);
CREATE INDEX service_by_job ON service (namespace, job_id);
)sql";

constexpr const char* kServiceView = R"sql(
CREATE VIEW services AS
SELECT namespace, name, address || CASE port WHEN 0 THEN '' ELSE ':' || port END AS address, tags, job_id, alloc_id, node_id, id,
       create_index, modify_index, ifnull(meta, '{}') AS meta
FROM service ORDER BY namespace, name, id;
)sql";

constexpr const char* kRecordViews = R"sql(
CREATE VIEW namespaces AS
SELECT name, json_extract(doc, '$.Description') AS description,
       (SELECT count(*) FROM job WHERE job.namespace = record.name AND job.status <> 'dead') AS live_jobs, create_index, modify_index
FROM record WHERE kind = 'namespace' ORDER BY name;

CREATE VIEW node_pools AS
SELECT name, json_extract(doc, '$.Description') AS description, create_index, modify_index
FROM record WHERE kind = 'node_pool' ORDER BY name;
)sql";

constexpr const char* kDeploymentIndexes = R"sql(
CREATE INDEX deployment_by_job ON deployment (namespace, job_id);
)sql";

constexpr const char* kDeploymentView = R"sql(
CREATE VIEW deployments AS
SELECT id, namespace, job_id, job_version, status, description, create_index, modify_index FROM deployment ORDER BY create_index, id;
)sql";

constexpr const char* kVariableView = R"sql(
CREATE VIEW variables AS
SELECT namespace, path, length(items) * 3 / 4 AS bytes, key_id, datetime(create_time / 1000000000, 'unixepoch') AS created,
       datetime(modify_time / 1000000000, 'unixepoch') AS modified, create_index, modify_index
FROM variable ORDER BY namespace, path;
)sql";

constexpr const char* kCsiVolumeView = R"sql(
CREATE VIEW volumes AS
SELECT json_extract(doc, '$.Namespace') AS namespace, json_extract(doc, '$.ID') AS id, json_extract(doc, '$.Name') AS name,
       json_extract(doc, '$.PluginID') AS plugin_id, json_extract(doc, '$.ExternalID') AS external_id, json_extract(doc, '$.State') AS state,
       (SELECT count(*) FROM json_each(doc, '$.Claims')) AS claims, create_index, modify_index
FROM record WHERE kind = 'csi_volume' ORDER BY name;
)sql";

constexpr const char* kViews = R"sql(
CREATE VIEW nodes AS
SELECT id, name, datacenter, node_class AS class, status, eligibility, drain IS NOT NULL AS draining,
       (SELECT count(*) FROM alloc a WHERE a.node_id = node.id AND a.desired_status = 'run'
          AND a.client_status IN ('pending', 'running')) AS live_allocs,
       datetime(status_updated_at / 1000000000, 'unixepoch') AS status_since,
       create_index, modify_index
FROM node ORDER BY id;

CREATE VIEW allocations AS
SELECT id, namespace, job_id, job_version, task_group, name, node_name, node_id, eval_id,
       desired_status AS desired, client_status AS status, client_description AS description,
       datetime(create_time / 1000000000, 'unixepoch') AS created,
       datetime(modify_time / 1000000000, 'unixepoch') AS modified,
       create_index, modify_index
FROM alloc ORDER BY create_index, id;

CREATE VIEW evaluations AS
SELECT id, namespace, job_id, type, priority, triggered_by, status, description,
       instr(doc, '"FailedTGAllocs"') > 0 AS unplaced,
       datetime(create_time / 1000000000, 'unixepoch') AS created,
       datetime(modify_time / 1000000000, 'unixepoch') AS modified,
       create_index, modify_index
FROM eval ORDER BY create_index, id;

CREATE VIEW gc AS
SELECT kind, datetime(last_time / 1000000000, 'unixepoch') AS last_run, last_index, runs,
       evals, allocs, jobs, nodes
FROM collection ORDER BY kind;

CREATE VIEW times AS
SELECT datetime(time / 1000000000, 'unixepoch') AS time, last_index FROM time_step ORDER BY last_index;
)sql";

// Views hold no data, so these change without a new schema version, which servers of the last release would
// refuse in a snapshot. Batch jobs have no record of their health until they need attention. SQLite 3.40
// refuses JSON functions in the views of an untrusted schema, so the record is read as text.
constexpr std::pair<const char*, const char*> kUnversionedViews[] = {
    {"job_health", R"sql(CREATE VIEW job_health AS
  SELECT job.namespace, job.id AS job_id,
         coalesce(substr(doc, instr(doc, '"Health":"') + 10,
                         instr(doc, '","Reason":"') - instr(doc, '"Health":"') - 10),
                  CASE WHEN stop THEN 'stopped' WHEN type NOT IN ('batch', 'sysbatch') THEN NULL
                       WHEN status = 'dead' THEN 'complete' ELSE 'healthy' END) AS health,
         replace(replace(replace(replace(
           substr(doc, instr(doc, '"Reason":"') + 10, instr(doc, '","Since":') - instr(doc, '"Reason":"') - 10),
           '\\', char(1)), '\"', '"'), '\n', char(10)), char(1), '\') AS reason,
         datetime(substr(doc, instr(doc, '"Since":"') + 9, 19)) AS since,
         CAST(substr(doc, instr(doc, '"Ready":') + 8) AS INTEGER) AS ready,
         CAST(substr(doc, instr(doc, '"Wanted":') + 9) AS INTEGER) AS wanted
  FROM job LEFT JOIN record ON kind = 'job_health' AND record.name = job.namespace || '/' || job.id)sql"},
    {"problems", R"sql(CREATE VIEW problems AS
  SELECT record.name AS id,
         substr(doc, instr(doc, '"Kind":"') + 8, instr(doc, '","Namespace":') - instr(doc, '"Kind":"') - 8) AS kind,
         substr(doc, instr(doc, '"Namespace":"') + 13, instr(doc, '","Name":') - instr(doc, '"Namespace":"') - 13) AS namespace,
         replace(replace(replace(replace(
           substr(doc, instr(doc, '"Name":"') + 8, instr(doc, '","ObjectID":') - instr(doc, '"Name":"') - 8),
           '\\', char(1)), '\"', '"'), '\n', char(10)), char(1), '\') AS name,
         substr(doc, instr(doc, '"Severity":"') + 12, instr(doc, '","Cause":') - instr(doc, '"Severity":"') - 12) AS severity,
         substr(doc, instr(doc, '"Cause":"') + 9, instr(doc, '","Summary":') - instr(doc, '"Cause":"') - 9) AS cause,
         replace(replace(replace(replace(
           substr(doc, instr(doc, '"Summary":"') + 11, instr(doc, '","Detail":') - instr(doc, '"Summary":"') - 11),
           '\\', char(1)), '\"', '"'), '\n', char(10)), char(1), '\') AS summary,
         replace(replace(replace(replace(
           substr(doc, instr(doc, '"Detail":"') + 10, instr(doc, '","Remedy":') - instr(doc, '"Detail":"') - 10),
           '\\', char(1)), '\"', '"'), '\n', char(10)), char(1), '\') AS detail,
         replace(replace(replace(replace(
           substr(doc, instr(doc, '"Remedy":"') + 10, instr(doc, '","Since":') - instr(doc, '"Remedy":"') - 10),
           '\\', char(1)), '\"', '"'), '\n', char(10)), char(1), '\') AS remedy,
         datetime(substr(doc, instr(doc, '"Since":"') + 9, 19)) AS since
  FROM record WHERE record.kind = 'problem')sql"},
    {"network_peers", R"sql(CREATE VIEW network_peers AS
  SELECT substr(record.name, 6) AS node_id,
         (SELECT node.name FROM node WHERE node.id = substr(record.name, 6)) AS name,
         substr(doc, instr(doc, '"Subnet":"') + 10, instr(doc, '","Endpoints":') - instr(doc, '"Subnet":"') - 10) AS subnet,
         replace(substr(doc, instr(doc, '"Endpoints":') + 12, instr(doc, ',"Seen":') - instr(doc, '"Endpoints":') - 12), 'null', '[]') AS endpoints,
         substr(doc, instr(doc, '"PublicKey":"') + 13, 44) AS public_key,
         substr(doc, instr(doc, '"MemberID":"') + 12, instr(doc, '","PublicKey":') - instr(doc, '"MemberID":"') - 12) AS member_id,
         CAST(substr(doc, instr(doc, '"MTU":') + 6) AS INTEGER) AS mtu
  FROM record WHERE record.kind = 'cluster' AND record.name GLOB 'peer/*')sql"},
    {"jobs", R"sql(CREATE VIEW jobs AS
  SELECT namespace, id, type, priority, status, stop, version,
         (SELECT count(*) FROM alloc a WHERE a.namespace = job.namespace AND a.job_id = job.id
            AND a.desired_status = 'run' AND a.client_status IN ('pending', 'running')) AS live_allocs,
         datetime(submit_time / 1000000000, 'unixepoch') AS submitted,
         create_index, modify_index,
         (SELECT health FROM job_health h WHERE h.namespace = job.namespace AND h.job_id = job.id) AS health
  FROM job ORDER BY namespace, id)sql"}};

Status update_views(Connection& db) {
  for (const auto& [name, sql] : kUnversionedViews) {
    {
      TRY(auto rows, db.query("SELECT 1 FROM sqlite_master WHERE name = ?1 AND sql = ?2",
                              std::string_view(name), std::string_view(sql)));
      TRY(const bool current, rows.step());
      if (current) continue;
    }
    TRY(auto transaction, Transaction::begin(db, Transaction::Kind::write));
    TRY(db.execute("DROP VIEW IF EXISTS " + std::string(name) + ";" + sql));
    TRY(transaction.commit());
  }
  return core::ok_status();
}

// The records that exist in every new cluster.
Status put_built_in(RowWriter& rows) {
  std::vector<model::Record> records{model::to_record(model::default_namespace())};
  for (auto& pool : model::built_in_pools()) records.push_back(model::to_record(std::move(pool)));
  for (const auto& record : records)
    TRY(rows.insert(kRecordTable,
                    {.kind = core::to_word(record.kind), .name = record.name, .doc = record.doc.text}));
  return core::ok_status();
}

Status create(Connection& db) {
  for (const auto* const table : kTables) TRY(db.execute(create_sql(*table)));
  for (const auto* const sql :
       {kRowSums, kIndexes, kServiceIndexes, kViews, kServiceView, kRecordViews, kDeploymentIndexes,
        kDeploymentView, kVariableView, kCsiVolumeView, kHostVolumeView})
    TRY(db.execute(sql));
  for (const auto* const table : kTables) TRY(store_sum(db, *table, {}));
  RowWriter rows(db);
  const core::Digest nothing;
  MetaRow meta;
  meta.applied_digest = {nothing.view()};
  TRY(rows.insert(kMetaTable, meta));
  TRY(put_built_in(rows));
  return rows.finish();
}

// ---- what older releases wrote -------------------------------------------------------------------
// Never change the text of a released migration: databases on disk were made with it. After the last
// migration all row digests are computed again, for the current columns.

// Version 2: outcomes of requests that may be sent again.
Status add_requests(Connection& db) {
  return db.execute(R"sql(
CREATE TABLE request (
  entry_index       INTEGER PRIMARY KEY,
  id                BLOB    NOT NULL,
  error             TEXT    NOT NULL,
  error_detail      TEXT    NOT NULL,
  evals             TEXT,
  eval_create_index INTEGER NOT NULL,
  job_modify_index  INTEGER NOT NULL,
  node_modify_index INTEGER NOT NULL
);
)sql");
}

// Version 3: restoring a snapshot through the log.
Status add_restore(Connection& db) {
  return db.execute(R"sql(
ALTER TABLE meta ADD COLUMN index_offset INTEGER NOT NULL DEFAULT 0;
CREATE TABLE restore_piece (
  restore TEXT    NOT NULL,
  offset  INTEGER NOT NULL,
  bytes   BLOB    NOT NULL,
  PRIMARY KEY (restore, offset)
) WITHOUT ROWID;
)sql");
}

// Version 4: row digests.
Status add_digests(Connection& db) {
  for (const auto* const table :
       {"meta", "peer", "table_index", "time_step", "collection", "request", "restore_piece", "node",
        "node_doc", "job", "job_version", "eval", "alloc", "alloc_doc"})
    TRY(db.execute("ALTER TABLE " + std::string(table) + " ADD COLUMN digest INTEGER NOT NULL DEFAULT 0"));
  return db.execute(kRowSums);
}

// Version 5: until when the launches of a periodic job were handled.
Status add_launched(Connection& db) {
  return db.execute("ALTER TABLE job ADD COLUMN launched INTEGER NOT NULL DEFAULT 0");
}

// Version 6: services of the cluster's own catalogue.
Status add_services(Connection& db) {
  TRY(db.execute(R"sql(
CREATE TABLE service (
  id           TEXT    PRIMARY KEY,
  namespace    TEXT    NOT NULL,
  name         TEXT    NOT NULL,
  node_id      TEXT    NOT NULL,
  datacenter   TEXT    NOT NULL,
  job_id       TEXT    NOT NULL,
  alloc_id     TEXT    NOT NULL,
  tags         TEXT    NOT NULL,
  address      TEXT    NOT NULL,
  port         INTEGER NOT NULL,
  create_index INTEGER NOT NULL,
  modify_index INTEGER NOT NULL,
  digest       INTEGER NOT NULL DEFAULT 0
) WITHOUT ROWID;
)sql"));
  TRY(db.execute(kServiceIndexes));
  return db.execute(R"sql(
CREATE VIEW services AS
SELECT namespace, name, address || CASE port WHEN 0 THEN '' ELSE ':' || port END AS address, tags, job_id, alloc_id, node_id, id,
       create_index, modify_index
FROM service ORDER BY namespace, name, id;
)sql");
}

// Version 7: records, the objects that operators set by name. Namespaces that existing jobs use are created.
Status add_records(Connection& db) {
  TRY(db.execute(R"sql(
CREATE TABLE record (
  kind         TEXT    NOT NULL,
  name         TEXT    NOT NULL,
  doc          TEXT    NOT NULL,
  create_index INTEGER NOT NULL,
  modify_index INTEGER NOT NULL,
  digest       INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (kind, name)
) WITHOUT ROWID;
)sql"));
  TRY(db.execute(kRecordViews));
  const auto add = [&](const model::Record& record) {
    return db.run(
        "INSERT OR IGNORE INTO record (kind, name, doc, create_index, modify_index) VALUES (?1, ?2, ?3, 0, "
        "0)",
        core::to_word(record.kind), record.name, record.doc.text);
  };
  TRY(add(model::to_record(model::default_namespace())));
  for (auto& pool : model::built_in_pools()) TRY(add(model::to_record(std::move(pool))));
  std::vector<std::string> used;
  {
    TRY(auto rows, db.query("SELECT DISTINCT namespace FROM job ORDER BY namespace"));
    for (;;) {
      TRY(const bool more, rows.step());
      if (!more) break;
      used.emplace_back(rows.text(0));
    }
  }
  for (const auto& name : used) {
    model::Namespace ns;
    ns.name = name;
    TRY(add(model::to_record(std::move(ns))));
  }
  return core::ok_status();
}

// Version 8: deployments, and the health of allocations in them.
Status add_deployments(Connection& db) {
  TRY(db.execute(R"sql(
ALTER TABLE alloc ADD COLUMN deployment_id TEXT NOT NULL DEFAULT '';
ALTER TABLE alloc ADD COLUMN health TEXT;
CREATE TABLE deployment (
  seq          INTEGER PRIMARY KEY,
  id           TEXT    NOT NULL UNIQUE,
  namespace    TEXT    NOT NULL,
  job_id       TEXT    NOT NULL,
  job_version  INTEGER NOT NULL,
  status       TEXT    NOT NULL,
  description  TEXT    NOT NULL,
  create_index INTEGER NOT NULL,
  modify_index INTEGER NOT NULL,
  doc          TEXT    NOT NULL,
  digest       INTEGER NOT NULL DEFAULT 0
);
)sql"));
  TRY(db.execute(kDeploymentIndexes));
  return db.execute(kDeploymentView);
}

// Version 9: variables, and the keys that encrypt them.
Status add_variables(Connection& db) {
  TRY(db.execute(R"sql(
CREATE TABLE variable (
  namespace    TEXT    NOT NULL,
  path         TEXT    NOT NULL,
  key_id       TEXT    NOT NULL,
  items        TEXT    NOT NULL,
  create_index INTEGER NOT NULL,
  modify_index INTEGER NOT NULL,
  create_time  INTEGER NOT NULL,
  modify_time  INTEGER NOT NULL,
  digest       INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (namespace, path)
) WITHOUT ROWID;
CREATE TABLE root_key (
  id           TEXT    PRIMARY KEY,
  sealed       TEXT    NOT NULL,
  create_time  INTEGER NOT NULL,
  publish_time INTEGER NOT NULL,
  rekeying     INTEGER NOT NULL,
  create_index INTEGER NOT NULL,
  modify_index INTEGER NOT NULL,
  digest       INTEGER NOT NULL DEFAULT 0
) WITHOUT ROWID;
)sql"));
  return db.execute(kVariableView);
}

// Version 10: CSI volumes, which are stored as records.
Status add_csi_volumes(Connection& db) { return db.execute(kCsiVolumeView); }

// Version 11: which allocations had to make room for others.
Status add_preemption(Connection& db) {
  return db.execute(R"sql(
ALTER TABLE alloc ADD COLUMN preempted TEXT;
ALTER TABLE alloc ADD COLUMN preempted_by TEXT NOT NULL DEFAULT '';
)sql");
}

// Version 12: the text that a job's version was written in, and its tag.
Status add_submissions(Connection& db) {
  return db.execute(R"sql(
ALTER TABLE job_version ADD COLUMN submission TEXT;
ALTER TABLE job_version ADD COLUMN tag TEXT;
)sql");
}

// Version 13: locks of variables.
Status add_locks(Connection& db) { return db.execute("ALTER TABLE variable ADD COLUMN lock TEXT"); }

// Version 14: host volumes that are made by command.
Status add_host_volumes(Connection& db) { return db.execute(kHostVolumeView); }

// Version 15: metadata of services.
Status add_service_meta(Connection& db) {
  TRY(db.execute("ALTER TABLE service ADD COLUMN meta TEXT; DROP VIEW IF EXISTS services"));
  return db.execute(kServiceView);
}

// kMigrations[n - 1] brings version n to n + 1.
using Migration = Status (*)(Connection&);
constexpr std::array<Migration, kSchemaVersion - 1> kMigrations = {
    add_requests,    add_restore,     add_digests,      add_launched,    add_services,
    add_records,     add_deployments, add_variables,    add_csi_volumes, add_preemption,
    add_submissions, add_locks,       add_host_volumes, add_service_meta};

}  // namespace

Status migrate(Connection& db) {
  TRY(const auto found, db.user_version());
  if (has_current_tables(found)) return update_views(db);
  if (found < 0 || found > kSchemaVersion)
    return Error{Errc::unsupported, db.path() + ": schema version " + std::to_string(found) +
                                        " is not known; this release reads up to " +
                                        std::to_string(kNewestSchemaVersion)};
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::write));
  if (found == 0) {
    TRY(create(db));
  } else {
    for (auto version = found; version < kSchemaVersion; ++version)
      TRY(kMigrations[static_cast<std::size_t>(version) - 1](db));
    TRY(prove_rows(db));
  }
  TRY(db.set_user_version(kSchemaVersion));
  TRY(transaction.commit());
  return update_views(db);
}

}  // namespace store::state
