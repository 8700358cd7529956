// Package month has only tests. They live through a company's month in virtual time, and judge what people have at
// its end. Other tests check that each decision follows the rules; these check that the rules are fair.
//
// Start with month_test.go, which lists the checks. setups_test.go has the configurations, staff_test.go the people and
// their hours, customers_test.go the work, and ledger_test.go the test's own record of who got what.
//
// The files careless*_test.go have people who neither reply, close nor start together, and judge alerts and warnings.
// situations_test.go plays the examples of the manual's page for managers.
package month
