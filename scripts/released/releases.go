package released

import "slices"

// A Release is a commit whose data, logs, snapshots and clients remain supported.
type Release struct {
	Commit string // full hash
	Date   string // release date
	Formats
}

// Formats are a release's storage format versions and feature level.
type Formats struct {
	Entry, State, Archive int // fsm.EntryFormat, store.SnapshotFormat, archive.Format
	FeatureLevel          int // store.MaxFeatureLevel
}

// Releases lists all releases, oldest first.
var Releases = []Release{
	{"65be6cc44826ff1f8cd9a3cc000d9daaee4fdf20", "2026-11-22", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 1}},
	{"e5c0c3e07e0ecf098bf8157285227852986465a8", "2026-12-22", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 2}},
	{"161437d40828ae7e21268df6d787ff72a230a45f", "2026-12-23", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 3}},
	{"31c74ce810dde448eece437cfe4a4314739a90ce", "2026-12-23", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 4}},
	{"20d60707a4811fb916008c37befa56a0156dbcb7", "2026-12-24", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 5}},
	{"0382e01dbf41f55528b4d7d1d1a69123c544850d", "2026-12-24", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 5}},
	{"3c073c37996f79ba58d5158872b6cfd41394494c", "2026-12-24", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 5}},
	{"daf5ee58c0ca76abff04c8844265d11f40e7139c", "2026-12-25", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 5}},
	{"12b1303bc39861dcea0cca9388b3a1dc0ef04a89", "2026-12-26", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 5}},
	{"463b55cba8002e987833e867e97818b9362c6ff4", "2026-12-26", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 6}},
	{"dd81978d554c32c6419ca2a788f81f467b7ce312", "2026-12-26", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 7}},
	{"c72def6d388d7ed5de202db1caea8cc4aedaba05", "2026-12-26", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 8}},
	{"8b35d76dd146ded8b49957c9d889f5e393fa8000", "2026-12-26", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 9}},
	{"c8875bb42aa7d9e902c6e1db85b563eddc9d47dd", "2026-12-27", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 9}},
	{"75dc76d1cb58b8af2ac2778cc08508e9b71a07e1", "2026-12-29", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 10}},
	{"f7c11178ea3963b18d4886e9655b7645ad0bca85", "2026-12-31", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 11}},
	{"0349a91effed2463b2a0f6bb157089f441a1b6c2", "2027-01-01", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 12}},
	{"b42bc79839b2c5349fdd1888f1bb0fb1a81ee7d8", "2027-01-02", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 13}},
	{"de675e039cfa80732ecd6c045ebd83c81f2fe96a", "2027-01-03", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 14}},
	{"c4b28e7d8b3230515c78b5d261bfea310effbc40", "2027-01-04", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 15}},
	{"6358edee3b9e74a2207c14dd4e09908bf1e62af8", "2027-01-05", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 16}},
	{"8a0dc037842e210882e6a47c2411120758e4741f", "2027-01-10", Formats{Entry: 1, State: 1, Archive: 1, FeatureLevel: 17}},
}

// lastWithoutChecksums is the last release that neither checksums its files nor checks host names.
const lastWithoutChecksums = "12b1303"

// Newest returns the latest release.
func Newest() Release { return Releases[len(Releases)-1] }

// BeforeNewest returns the latest release from which there is no rolling upgrade.
func BeforeNewest() Release { return Releases[len(Releases)-2] }

// RunnableReleases returns the releases that Build accepts, oldest first: the first release, 12b1303 and the
// newest two. Invariant: there are four however many releases exist, so that the cost of the tests does
// not grow. The others are tested against recorded data and responses.
func RunnableReleases() []Release {
	return slices.DeleteFunc(slices.Clone(Releases), func(r Release) bool {
		return r != Releases[0] && r.Name() != lastWithoutChecksums && r != BeforeNewest() && r != Newest()
	})
}

// Name returns the release's short name: the first seven characters of its commit.
func (r Release) Name() string { return r.Commit[:7] }
