//go:build !linux && !darwin

package shard

import "os"

func tryLock(*os.File) bool { return true }
