package console

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// The fields that a confirmation adds to the form of a change.
const (
	shownField = "shown"   // the ops.Consent for the loss that the operator has seen, as JSON
	typedField = "confirm" // the name that the operator has typed
)

// unconfirmedError stops a change whose loss the operator has not seen yet.
type unconfirmedError struct{ loss ops.Loss }

func (e *unconfirmedError) Error() string { return e.loss.Action + " needs a confirmation" }

// confirm accepts a loss only from a form that has shown no smaller loss, and in which the operator has typed its name.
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
		case !consentIn(ch.form).Covers(loss):
			return &unconfirmedError{loss}
		case ch.text(typedField) != strings.TrimSpace(loss.Name):
			return problem.Input("Type %q to confirm. Nothing was changed.", loss.Name)
		}
	}
	return nil
}

// consentIn returns what the dialog that posted a form has shown. A missing or damaged field covers no loss.
func consentIn(form url.Values) (consent ops.Consent) {
	if json.Unmarshal([]byte(form.Get(shownField)), &consent) != nil {
		return ops.Consent{}
	}
	return consent
}

// confirmationView is a dialog that posts the same form again.
type confirmationView struct {
	frame
	Loss ops.Loss
	// Changes say how the loss differs from the one that the operator has just confirmed.
	Changes []string
	URL     string
	Form    url.Values
}

// askToConfirm responds with a dialog that names a loss.
func (c *Console) askToConfirm(w http.ResponseWriter, r *http.Request, loss ops.Loss) {
	form := maps.Clone(r.PostForm)
	form.Del("token")
	form.Del(typedField)
	consent, changes := consentIn(form).Renew(loss)
	shown, err := json.Marshal(consent)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	form.Set(shownField, string(shown))
	code := http.StatusConflict
	if fromHTMX(r) { // htmx shows only a successful response
		code = http.StatusOK
		w.Header().Set("HX-Retarget", "#confirmation")
	}
	dialog := &confirmationView{frame{Template: "confirmation", Token: c.token}, loss, changes, r.URL.EscapedPath(), form}
	c.render(w, code, "confirmation", dialog)
}
