package console

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/problem"
)

// The fields that a confirmation adds to the form of a change.
const (
	shownField = "shown"   // the digest of the loss that the operator has seen
	typedField = "confirm" // the name that the operator has typed
)

// unconfirmedError stops a change whose loss the operator has not seen yet.
type unconfirmedError struct{ loss ops.Loss }

func (e *unconfirmedError) Error() string { return e.loss.Action + " needs a confirmation" }

// confirm accepts a loss only from a form that has shown this very loss, and in which the operator has typed its name.
// Each form changes one topic or group, so it has one loss.
func (ch *change) confirm(losses []ops.Loss) error {
	for _, loss := range losses {
		switch {
		case ch.isPreview:
		case loss.DestroysState:
			var effects []string
			for _, effect := range loss.Effects {
				effects = append(effects, effect.String())
			}
			return problem.Refused("The console refuses %s. %s Nothing was changed.", loss.Action, strings.Join(effects, " "))
		case ch.form.Get(shownField) != digestOf(loss):
			return &unconfirmedError{loss}
		case ch.text(typedField) != strings.TrimSpace(loss.Name):
			return problem.Input("Type %q to confirm. Nothing was changed.", loss.Name)
		}
	}
	return nil
}

// digestOf leaves out the amounts, which grow while producers write.
func digestOf(loss ops.Loss) string {
	text := loss.Action
	for _, effect := range loss.Effects {
		text += "\n" + effect.What
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
}

// confirmationView is a dialog that posts the same form again.
type confirmationView struct {
	frame
	Loss ops.Loss
	URL  string
	Form url.Values
}

// askToConfirm responds with a dialog that names a loss.
func (c *Console) askToConfirm(w http.ResponseWriter, r *http.Request, loss ops.Loss) {
	form := maps.Clone(r.PostForm)
	form.Del("token")
	form.Del(typedField)
	form.Set(shownField, digestOf(loss))
	code := http.StatusConflict
	if fromHTMX(r) { // htmx shows only a successful response
		code = http.StatusOK
		w.Header().Set("HX-Retarget", "#confirmation")
	}
	c.render(w, code, "confirmation", &confirmationView{frame{Template: "confirmation", Token: c.token}, loss, r.URL.EscapedPath(), form})
}
