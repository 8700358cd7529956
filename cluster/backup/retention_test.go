package backup

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// entriesAt lists a cluster's backups at the given times, such as "12-23 06", oldest first.
func entriesAt(cluster string, times ...string) (list []Entry) {
	for _, text := range times {
		at, err := time.Parse("2006-01-02 15", "2026-"+text)
		if err != nil {
			panic(err)
		}
		list = append(list, Entry{Name: cluster + " " + text, Time: at, Cluster: cluster, Verified: true})
	}
	return list
}

// TestRetentionPolicy checks which backups each policy keeps.
func TestRetentionPolicy(t *testing.T) {
	// 2026-12-21 is a Monday.
	defaultRetained := []string{"12-05 00", "12-06 00", "12-07 00", "12-13 00", "12-20 18", "12-21 00", "12-21 12", "12-22 00", "12-22 12", "12-23 00", "12-23 06"}
	for _, c := range []struct {
		about string
		rule  RetentionPolicy
		list  []Entry
		keeps []string
	}{
		{"the newest", RetentionPolicy{Last: 2}, entriesAt("a", defaultRetained...), []string{"a 12-23 00", "a 12-23 06"}},
		{"the last of each day", RetentionPolicy{Daily: 3}, entriesAt("a", defaultRetained...), []string{"a 12-21 12", "a 12-22 12", "a 12-23 06"}},
		{"the last of each week, which ends on Sunday", RetentionPolicy{Weekly: 4}, entriesAt("a", defaultRetained...), []string{"a 12-06 00", "a 12-13 00", "a 12-20 18", "a 12-23 06"}},
		{"what any part wants", RetentionPolicy{Last: 3, Daily: 2, Weekly: 2}, entriesAt("a", defaultRetained...), []string{"a 12-20 18", "a 12-22 12", "a 12-23 00", "a 12-23 06"}},
		{"days without a backup do not count, so an outage drops nothing", RetentionPolicy{Daily: 2}, entriesAt("a", "01-02 00", "12-23 00"), []string{"a 01-02 00", "a 12-23 00"}},
		{"fewer than it wants", RetentionPolicy{Last: 9, Daily: 9, Weekly: 9}, entriesAt("a", defaultRetained...), nil},
		{"none", RetentionPolicy{Last: 1}, nil, nil},
		{"another cluster's, while this one's are few", RetentionPolicy{Last: 2}, slices.Concat(entriesAt("b", "12-01 00", "12-02 00"), entriesAt("a", "12-03 00")), nil},
		{"another cluster's older ones, once this one's are enough", RetentionPolicy{Last: 2},
			slices.Concat(entriesAt("b", "12-01 00"), entriesAt("a", "12-03 00", "12-04 00")), []string{"a 12-03 00", "a 12-04 00"}},
		{"another cluster's, while it takes backups", RetentionPolicy{Last: 1},
			slices.Concat(entriesAt("b", "12-01 00", "12-03 00"), entriesAt("a", "12-04 00")), nil},
	} {
		dropped := map[string]bool{}
		for _, e := range c.rule.SelectExpired(c.list, "a") {
			dropped[e.Name] = true
		}
		var kept, want []string
		for _, e := range c.list {
			if !dropped[e.Name] {
				kept = append(kept, e.Name)
			}
			want = append(want, e.Name)
		}
		if c.keeps != nil {
			want = c.keeps
		}
		if !slices.Equal(kept, want) {
			t.Errorf("%s: kept\n%s\nwant\n%s", c.about, strings.Join(kept, "\n"), strings.Join(want, "\n"))
		}
	}
}

// TestRetentionNeverDropsTheNewest checks that the newest backup is kept under any policy and schedule.
func TestRetentionNeverDropsTheNewest(t *testing.T) {
	var list []Entry
	for hours := range 24 * 80 {
		at := time.Date(2026, 9, 1, hours, 0, 0, 0, time.UTC)
		list = append(list, Entry{Name: fmt.Sprint(at), Time: at, Cluster: "a", Verified: true})
		rule := RetentionPolicy{Last: 1 + hours%3, Daily: hours % 5, Weekly: hours % 4}
		dropped := rule.SelectExpired(list, "a")
		if slices.ContainsFunc(dropped, func(e Entry) bool { return e.Time.Equal(at) }) {
			t.Fatalf("%+v drops the newest, %v", rule, at)
		}
		if hours%7 == 0 {
			list = slices.DeleteFunc(list, func(e Entry) bool { return slices.Contains(dropped, e) })
		}
	}
}

// TestUnverifiedBackupsDoNotCountForRetention checks that unverified uploads do not displace good backups.
func TestUnverifiedBackupsDoNotCountForRetention(t *testing.T) {
	var list []Entry
	for i, name := range []string{"old unverified", "old good", "good", "unverified", "newest good"} {
		list = append(list, Entry{Name: name, Cluster: "a", Time: time.Unix(int64(i), 0), Verified: name[len(name)-4:] == "good"})
	}
	if drop := (RetentionPolicy{Last: 2}).SelectExpired(list, "a"); len(drop) != 2 || drop[0] != list[0] || drop[1] != list[1] {
		t.Errorf("it drops %+v, want the two old ones", drop)
	}
}

// TestFrequentBackups applies the policy after each backup, every five minutes for three days.
func TestFrequentBackups(t *testing.T) {
	rule, now := RetentionPolicy{Last: 8, Hourly: 24, Daily: 14}, time.Date(2026, 12, 21, 0, 0, 0, 0, time.UTC)
	var list []Entry
	for end := now.Add(3 * day); now.Before(end); now = now.Add(5 * time.Minute) {
		list = append(list, Entry{Name: now.Format("02 15:04"), Time: now, Cluster: "a", Verified: true})
		drop := rule.SelectExpired(list, "a")
		list = slices.DeleteFunc(list, func(e Entry) bool { return slices.Contains(drop, e) })
	}
	if len(list) != 2+23+8 {
		t.Fatalf("%d backups are kept, want 2 earlier days, 23 earlier hours and the last 8", len(list))
	}
	for i, want := range map[int]string{0: "21 23:55", 1: "22 23:55", 2: "23 00:55", 24: "23 22:55", 25: "23 23:20"} {
		if list[i].Name != want {
			t.Errorf("backup %d is from %s, want %s", i, list[i].Name, want)
		}
	}
}
