package broker

import (
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// Admission lets a host stop a starting broker that would lose data, by what the cluster's metadata says. Each method is called once,
// on the node's thread, and an error halts the node. Kafka has no such check, so a node with its behavior calls neither.
type Admission interface {
	// BeforeRegistration gets current metadata on which this process has had no effect. The notes become part of the registration.
	BeforeRegistration(image *meta.Image) (notes []meta.ConfigValue, err error)
	// AfterRegistration gets the first metadata with the broker's registration. The broker has not acted upon any metadata yet.
	AfterRegistration(image *meta.Image) error
}

func (n *Node) needsAdmission() bool { return n.cfg.Admission != nil && !n.followsKafka() }

// releaseRegistration lets a held broker register, once it has the current metadata of its own cluster and the host agrees.
func (n *Node) releaseRegistration(c *step.Context) {
	image := n.metadata.image()
	if !n.lifecycle.IsHeld() || !n.started || n.stopping || !n.metadata.isCurrent || image.ClusterID != n.cfg.ClusterID {
		return
	}
	notes, err := n.cfg.Admission.BeforeRegistration(image)
	if err != nil {
		c.Halt("%w", err)
		return
	}
	n.lifecycle.Release(c, notes)
}

// mayActUpon reports whether the broker may apply an image that has its registration.
func (n *Node) mayActUpon(c *step.Context, image *meta.Image) bool {
	if n.needsAdmission() && n.image.Offset < 0 {
		if err := n.cfg.Admission.AfterRegistration(image); err != nil {
			c.Halt("%w", err)
			return false
		}
	}
	return true
}
