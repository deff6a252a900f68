// Web servers offer source files as downloads. Show them as text.
async function showAsText(event) {
  event.preventDefault()
  const response = await fetch(event.currentTarget.href)
  location.href = URL.createObjectURL(new Blob([await response.text()], { type: 'text/plain;charset=utf-8' }))
}

export default {
  start() {
    for (const link of document.querySelectorAll('article a:is([href$=".cs"], [href$="LICENSE"]):not([href*="://"])'))
      link.addEventListener('click', showAsText)
  },
}
