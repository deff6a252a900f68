// Web servers offer source files as downloads. Show them as text.
async function showAsText(event) {
  event.preventDefault()
  const response = await fetch(event.currentTarget.href)
  location.href = URL.createObjectURL(new Blob([await response.text()], { type: 'text/plain;charset=utf-8' }))
}

// The words that lunr, the search engine of docfx, leaves out of its index.
const stopWords = new Set(`
  a able about across after all almost also am among an and any are as at be because been but by can cannot could dear did do does
  either else ever every for from get got had has have he her hers him his how however i if in into is it its just least let like
  likely may me might most must my neither no nor not of off often on only or other our own rather said say says she should since
  so some than that the their them then there these they this tis to too twas us wants was we were what when where which while who
  whom why will with would yet you your`.trim().split(/\s+/))

// docfx requires every word of a query, so a stop word or a question mark finds nothing. Split a query as the index splits a page.
function toIndexedTerms(query) {
  return query.toLowerCase().split(/[\s\-.()]+/)
    .map(word => word.replace(/^[^\w*]+|[^\w*]+$/g, ''))
    .filter(word => word && !stopWords.has(word))
    .map(word => '+' + word.replace(/[:^~+\\]/g, '\\$&'))
    .join(' ')
}

// docfx has no option for this, so change the query on its way to the search worker.
const post = Worker.prototype.postMessage
Worker.prototype.postMessage = function (message, ...rest) {
  post.call(this, message?.q ? { ...message, q: toIndexedTerms(message.q) || message.q } : message, ...rest)
}

export default {
  start() {
    for (const link of document.querySelectorAll('article a:is([href$=".cs"], [href$="LICENSE"]):not([href*="://"])'))
      link.addEventListener('click', showAsText)
  },
}
