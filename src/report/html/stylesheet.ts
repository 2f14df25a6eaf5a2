/** The look of the page: light and dark according to the reader's settings, and for print. */
export const stylesheet = `
:root{color-scheme:light dark;--ink:#1b1f24;--dim:#57606a;--ground:#fff;--line:#d0d7de;--soft:#f6f8fa;--good:#1a7f37;--bad:#cf222e;--open:#9a6700;--mark:#fff3bf}
@media(prefers-color-scheme:dark){:root{--ink:#e6edf3;--dim:#9ba3ad;--ground:#0d1117;--line:#30363d;--soft:#161b22;--good:#3fb950;--bad:#ff7b72;--open:#d29922;--mark:#574500}}
*{box-sizing:border-box}html{font-size:15px}
body{margin:0 auto;max-width:1180px;padding:1rem 1.2rem;font:1rem/1.5 system-ui,sans-serif;color:var(--ink);background:var(--ground)}
h1{font-size:1.5rem;line-height:1.25;margin:.5rem 0}h2{font-size:1.1rem;margin:0 0 .3rem}main>h2{margin-top:1.5rem}summary h2{display:inline}header{margin-bottom:.8rem}header h2,#notes h2{margin:.8rem 0 .2rem;font-size:1rem}h3{font-size:.9rem;margin:.3rem 0}
a{color:inherit}p{margin:.5rem 0}p,li,h1,h2,summary,figcaption{overflow-wrap:anywhere}
nav{display:flex;flex-wrap:wrap;gap:.3rem;margin:.6rem 0 .9rem;font-size:.88rem}nav a{padding:.15rem .7rem;border:1px solid var(--line);border-radius:1rem;text-decoration:none}nav a:hover{background:var(--soft)}
.verdict{display:inline-block;font-size:1rem;vertical-align:.15em;margin-right:.4rem;padding:.1rem .7rem;border-radius:.4rem;border:2px solid;font-weight:700;letter-spacing:.04em}
.pass{color:var(--good)}.fail,.error{color:var(--bad)}.inconclusive,.lossy{color:var(--open)}
.dim,.caption,figcaption{color:var(--dim);font-weight:400;font-size:.88rem}
.answers{display:grid;grid-template-columns:repeat(auto-fit,minmax(11rem,1fr));gap:.6rem;margin:.6rem 0 1rem}
.answers div{background:var(--soft);border:1px solid var(--line);border-top:4px solid var(--line);border-radius:.5rem;padding:.5rem .7rem}
.answers .good{border-top-color:var(--good)}.answers .bad{border-top-color:var(--bad)}.answers .open{border-top-color:var(--open)}.bad b{color:var(--bad)}.open b{color:var(--open)}
.why{border-left:4px solid var(--line);padding:.1rem 0 .1rem .9rem;margin:.2rem 0 1rem}.why.fail,.why.error{border-color:var(--bad)}.why.inconclusive{border-color:var(--open)}.why{color:var(--ink)}.why>ul.plain{list-style:none;padding:0}.why li+li{margin-top:.5rem}.why li>p{margin:.15rem 0 .3rem}.cause{color:var(--ink);font-weight:600}header .why h2{margin:0}
.bar{min-width:9rem;width:16%}.bar span{display:flex;height:.8rem;margin-top:.35rem;border-radius:.2rem;overflow:hidden;background:var(--soft)}.bar .silent{background:var(--bad);min-width:1px}.bar .short{background:var(--line)}th .silent,th .short{display:inline-block;width:.7em;height:.7em;background:var(--bad)}th .short{background:var(--line)}
.answers dt{color:var(--dim);font-size:.85rem}.answers dd{margin:0;font-size:.85rem;overflow-wrap:anywhere}.answers b{display:block;font-size:1.25rem;line-height:1.3}
table{border-collapse:collapse;width:100%;margin:.6rem 0;font-variant-numeric:tabular-nums}.caption{margin:.8rem 0 -.4rem}
th,td{text-align:left;vertical-align:top;padding:.25rem .6rem;border-bottom:1px solid var(--line)}thead th{color:var(--dim);font-weight:600;font-size:.88rem;vertical-align:bottom}tbody th{font-weight:400}
.wide{overflow-x:auto}.cards td:last-child{overflow-wrap:anywhere}.setup span{white-space:nowrap}
@media(min-width:701px){:is(header,#notes) thead th:is(:nth-child(6),:nth-child(7)){width:7rem}:is(header,#notes) .wide{font-size:.94rem}}
.checks td{overflow-wrap:anywhere}.checks td:first-child{white-space:nowrap;font-weight:600}.checks td:nth-child(3){width:50%}.checks tbody th{white-space:nowrap}.checks td:last-child{color:var(--dim);font-size:.88rem}
figure{margin:.6rem 0}:is(.desktop,.phone) svg{width:100%;height:auto;display:block}.phone{display:none;max-width:32rem}
.requests text{fill:currentColor;font-size:12px}.good rect{fill:#3b8f5a}.none rect{fill:#8c8c8c}.wrong rect{fill:#d6293e}.wrong text{font-weight:700}
section{border-top:1px solid var(--line);padding:.5rem 0}section tbody tr:last-child,section tbody tr:last-child>*{border-bottom:0}details{margin:.2rem 0}summary{cursor:pointer}
pre{white-space:pre-wrap;overflow-wrap:anywhere;background:var(--soft);padding:.6rem;border-radius:.3rem;font-size:.8rem;margin:.3rem 0}
.fix{font-size:.95rem;margin:.2rem 0 .5rem}.fix code{font-size:.85rem}
pre.whole{user-select:all}
mark{background:var(--mark);color:inherit}
.sides{display:grid;grid-template-columns:1fr 1fr;gap:.6rem}
ul.plain{margin:.2rem 0;padding-left:1.2rem}
[id]{scroll-margin-top:3.5rem}tr:target{background:var(--soft)}
@media screen and (max-width:700px){html{font-size:14px}body{padding:.6rem .9rem}h1{font-size:1.25rem}.desktop{display:none}.phone{display:block}
.wide :is(th,td){padding:.25rem .2rem;font-size:.82rem}.wide tbody td{overflow-wrap:anywhere}
.cards thead{display:none}.cards tr{display:flex;flex-wrap:wrap;gap:.2rem 1.3rem;padding:.5rem 0;border-bottom:1px solid var(--line)}.cards :is(th,td){border:0;padding:0;font-size:.95rem;overflow-wrap:anywhere}.cards tbody th,.cards .bar{width:100%;font-weight:600}.cards td::before{content:attr(data-label);display:block;color:var(--dim);font-size:.8rem}
.answers{grid-template-columns:1fr;gap:.4rem}.answers div{border-top-width:1px;border-left:4px solid var(--line);padding:.3rem .7rem}.answers b{display:inline;font-size:1.1rem;margin-right:.3rem}.answers .good{border-left-color:var(--good)}.answers .bad{border-left-color:var(--bad)}.answers .open{border-left-color:var(--open)}.sides{grid-template-columns:1fr}.checks thead{display:none}.checks tr{display:block;border-bottom:1px solid var(--line);padding:.4rem 0}.checks td,.checks th{display:block;border:0;padding:.05rem 0}.checks td:nth-child(3){width:auto}.checks tr>:nth-child(-n+2){display:inline-block;margin-right:.5rem}.checks td:last-child::before{content:"Expected: "}}
@media print{nav{display:none}section>details::details-content{content-visibility:visible}*{print-color-adjust:exact}@page{margin:12mm}html{font-size:9.5px}body{max-width:none;padding:0}.answers{grid-template-columns:repeat(5,1fr)}.wide{overflow:visible}figure,tr,.answers div{break-inside:avoid}h2{break-after:avoid}thead{display:table-header-group}}
`;
