// This page answered a POST, so the browser could not return to it. Its place in the history goes to the page that
// held the form.
const from = document.referrer.startsWith(`${location.origin}/`) ? document.referrer : "/";
history.replaceState(null, "", from);
