// SPDX-License-Identifier: MPL-2.0
// The types and modes in a job. Members hold them as Keyword<E> (core/base/text/keyword.h).
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "core/base/text/keyword.h"

namespace core::model {

enum class JobType : std::uint8_t { service, batch, system, sysbatch };
constexpr std::array<std::string_view, 4> words(JobType) {
  return {"service", "batch", "system", "sysbatch"};
}

enum class ChangeMode : std::uint8_t { noop, restart, rolling, signal, script };
constexpr std::array<std::string_view, 5> words(ChangeMode) {
  return {"noop", "restart", "rolling", "signal", "script"};
}

enum class LifecycleHook : std::uint8_t { prestart, poststart, poststop };
constexpr std::array<std::string_view, 3> words(LifecycleHook) {
  return {"prestart", "poststart", "poststop"};
}

enum class RestartMode : std::uint8_t { fail, delay };
constexpr std::array<std::string_view, 2> words(RestartMode) { return {"fail", "delay"}; }

enum class DelayFunction : std::uint8_t { constant, exponential, fibonacci };
constexpr std::array<std::string_view, 3> words(DelayFunction) {
  return {"constant", "exponential", "fibonacci"};
}

// `health_check` of the update and migrate blocks.
enum class HealthSource : std::uint8_t { checks, task_states, manual };
constexpr std::array<std::string_view, 3> words(HealthSource) { return {"checks", "task_states", "manual"}; }

enum class CheckType : std::uint8_t { http, tcp, grpc, script };
constexpr std::array<std::string_view, 4> words(CheckType) { return {"http", "tcp", "grpc", "script"}; }

enum class OnUpdate : std::uint8_t { require_healthy, ignore_warnings, ignore };
constexpr std::array<std::string_view, 3> words(OnUpdate) {
  return {"require_healthy", "ignore_warnings", "ignore"};
}

enum class AddressMode : std::uint8_t { automatic, host, driver, alloc, alloc_ipv6 };
constexpr std::array<std::string_view, 5> words(AddressMode) {
  return {"auto", "host", "driver", "alloc", "alloc_ipv6"};
}

// Any other mode is "cni/NAME".
enum class NetworkMode : std::uint8_t { host, bridge, none, cluster };
constexpr std::array<std::string_view, 4> words(NetworkMode) { return {"host", "bridge", "none", "cluster"}; }

// A port without one is for both.
enum class PortProtocol : std::uint8_t { tcp, udp };
constexpr std::array<std::string_view, 2> words(PortProtocol) { return {"tcp", "udp"}; }

enum class ArtifactMode : std::uint8_t { any, file, dir };
constexpr std::array<std::string_view, 3> words(ArtifactMode) { return {"any", "file", "dir"}; }

enum class VolumeType : std::uint8_t { host, csi };
constexpr std::array<std::string_view, 2> words(VolumeType) { return {"host", "csi"}; }

enum class Propagation : std::uint8_t { isolated, host_to_task, bidirectional };
constexpr std::array<std::string_view, 3> words(Propagation) {
  return {"private", "host-to-task", "bidirectional"};
}

// A monolith is both a node plugin and a controller.
enum class CsiPluginType : std::uint8_t { node, controller, monolith };
constexpr std::array<std::string_view, 3> words(CsiPluginType) { return {"node", "controller", "monolith"}; }

}  // namespace core::model
