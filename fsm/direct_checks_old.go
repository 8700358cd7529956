package fsm

// directChecksSince is the feature level from which a fallback checks access, and a quota binds claims.
const directChecksSince = 10

// checksAddedAfter returns the checks that a route did not make yet at a feature level.
func checksAddedAfter(level uint32, route directRoute) agentChecks {
	switch {
	case level >= directChecksSince:
		return 0
	case route == routeFallback, route == routeEscalation && level < 3:
		return checkAccessList
	case route == routeClaim:
		return checkQuota
	case level < 6 && (route == routeRule || route == routeTransferred || route == routeMoved):
		return checkLimits
	default:
		return 0
	}
}

// yieldsToQueue reports whether, at a feature level, a route lets held-back conversations go first.
func yieldsToQueue(level uint32, route directRoute) bool {
	return level >= 7 || route != routeWriter && route != routeTransferred && route != routeMoved
}
