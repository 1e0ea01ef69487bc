//go:build !synctests

package live

// durableMutexes is set by the build tag with which franz-go uses mutexes that a bubble can see through.
const durableMutexes = false
