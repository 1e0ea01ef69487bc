package objectstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/logdirs"
)

// A receipt is a small object with a random name and unique bytes. A broker replaces its receipt after each upload, and records the
// key in its data directory. A store that has this receipt has therefore seen the broker's last upload. An empty mount point, another
// bucket and an older copy of the store have not.

// JoinedFile in a data directory holds the key of the broker's receipt.
const JoinedFile = "object-store.joined"

// HasJoined reports whether the broker has ever reached a store.
func (g *Guard) HasJoined() bool {
	_, err := os.Stat(g.joinedPath())
	return !errors.Is(err, fs.ErrNotExist)
}

func (g *Guard) joinedPath() string { return filepath.Join(g.cfg.DataDir, JoinedFile) }

// Join checks that the store has the broker's receipt. A broker that has never reached a store writes its marker and its first receipt.
func (g *Guard) Join(ctx context.Context) error {
	return g.withReceipt(ctx, func(receipt string) error {
		if receipt != "" {
			return nil
		}
		if err := g.writeMarker(ctx); err != nil {
			return err
		}
		return g.replaceReceipt(ctx, "")
	})
}

// withReceipt checks the store's copy of the receipt, and calls use with the receipt's key, or with "" if the broker has none.
func (g *Guard) withReceipt(ctx context.Context, use func(key string) error) error {
	select {
	case g.receipts <- struct{}{}:
		defer func() { <-g.receipts }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if err := g.probe(ctx); err != nil {
		return err
	}
	recorded, err := os.ReadFile(g.joinedPath())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	key := strings.TrimSpace(string(recorded))
	if key != "" {
		if err := g.checkReceipt(ctx, key); err != nil {
			return err
		}
	}
	return use(key)
}

// probe requires that the store reports a missing key. A catch-all route of a web server responds to every request with one page.
func (g *Guard) probe(ctx context.Context) error {
	if g.isProbed {
		return nil
	}
	_, err := g.read(ctx, g.newReceiptKey())
	switch {
	case err == nil:
		return notAStore("it returns an object that does not exist")
	case !isMissing(err):
		return err
	}
	g.isProbed = true
	return nil
}

func (g *Guard) checkReceipt(ctx context.Context, key string) error {
	text, err := g.read(ctx, key)
	switch {
	case err == nil && text == receiptText(key):
		return nil
	case err == nil && key == g.markerKey(g.cfg.NodeID) && strings.HasPrefix(text, notice): // the data directory is older than receipts
		return nil
	case err != nil && !isMissing(err):
		return err
	}
	g.seenMarkers.Clear()
	g.seenIDs.Clear()
	if err == nil {
		return notAStore("it returns other bytes for " + key + " than the broker has written")
	}
	return host.StoreFailuref(edge.StoreRefused, "this is not the store that the broker has used, or is an older copy, because it lacks %s: "+
		"mount the store, or correct %s. To use this store all the same, delete %s", key, config.ObjectStoreProperty, g.joinedPath())
}

// replaceReceipt deletes the old receipt last, so that the store has the recorded one after any crash.
func (g *Guard) replaceReceipt(ctx context.Context, old string) error {
	key := g.newReceiptKey()
	if err := g.write(ctx, key, receiptText(key)); err != nil {
		return err
	}
	if err := logdirs.WriteFile(g.joinedPath(), []byte(key+"\n")); err != nil {
		return err
	}
	if old != "" && old != g.markerKey(g.cfg.NodeID) {
		_ = g.store.Delete(ctx, old) // a receipt that stays behind does no harm
	}
	return nil
}

func (g *Guard) newReceiptKey() string {
	return g.ownKey("receipts", fmt.Sprint(g.cfg.NodeID, "-", rand.Text()))
}

func receiptText(key string) string { return notice + key + "\n" }
