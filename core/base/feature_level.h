// SPDX-License-Identifier: MPL-2.0
// Feature levels: what an agent of some release can apply or run. A release that adds an event, a member of
// one, another outcome of applying one, or a job field, adds a level. docs/operating/upgrading.md has the
// rules.
#pragma once

#include "core/base/ordinal.h"

namespace core {

using FeatureLevel = Ordinal<struct FeatureLevelTag>;

// The numbers are announced to other agents and stored in the state.
inline constexpr FeatureLevel kLevel1{1};  // release 0.1
inline constexpr FeatureLevel kLevel2{2};  // release 0.2
inline constexpr FeatureLevel kLevel3{3};  // release 0.3, the first that announces its level
inline constexpr FeatureLevel kLevel4{4};  // release 0.4
inline constexpr FeatureLevel kLevel5{5};  // release 0.5
inline constexpr FeatureLevel kLevel6{6};  // release 0.6
inline constexpr FeatureLevel kLevel7{7};  // release 0.7
inline constexpr FeatureLevel kNewestLevel = kLevel7;
// The level of the last release. Agents and commands below it are refused, and a leader raises the level of
// older data to it before it writes anything else. Lower levels matter only for reading what was stored.
inline constexpr FeatureLevel kOldestLevel = kLevel6;
// The level that this program announces; see version.cpp.
extern const FeatureLevel kOwnLevel;

// The release that introduced the level, for messages.
inline std::string release_of(FeatureLevel level) { return "0." + to_string(level); }

}  // namespace core
