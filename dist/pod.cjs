"use strict";var import_node_crypto2=require("node:crypto");var systemClock={nowUs:()=>Math.round(performance.now()*1e3),wallMs:()=>Date.now(),sleep:(ms,signal)=>new Promise((resolve2,reject)=>{if(signal?.aborted)return reject(
signal.reason);let onAbort=()=>{clearTimeout(timer),reject(signal?.reason)},timer=setTimeout(()=>{signal?.removeEventListener("abort",onAbort),resolve2()},ms);signal?.
addEventListener("abort",onAbort,{once:!0})})};var import_node_fs=require("node:fs");var tries=20;function kernelClock(){let kernel=kernelId();if(kernel===null)return null;let best=Array.from({length:tries},readBoth).reduce((least,one2)=>one2.errorUs<
least.errorUs?one2:least);return{kernel,...best}}function readBoth(){let beforeNs=process.hrtime.bigint(),nowUs=systemClock.nowUs(),afterNs=process.hrtime.bigint();
return{zeroUs:Math.round(Number((beforeNs+afterNs)/2n)/1e3)-nowUs,errorUs:Math.ceil(Number(afterNs-beforeNs)/2e3)+2}}function kernelId(){try{return(0,import_node_fs.readFileSync)(
"/proc/sys/kernel/random/boot_id","utf8").trim()||null}catch{return null}}function formatMs(ms){if(Math.abs(ms)<1e3)return`${Math.round(ms)}ms`;if(Math.abs(ms)<6e4)return`${(ms/1e3).toFixed(1)}s`;let seconds=Math.round(ms/1e3);return`${Math.
trunc(seconds/60)}m${Math.abs(seconds%60)}s`}var ChaosError=class extends Error{name="ChaosError";subjects;constructor(message,options={}){super(message,options),this.subjects=options.subjects??[]}},UsageError=class extends ChaosError{name="\
UsageError";position;kind;problem;constructor(message,options={}){let at=options.position;super(at?`${at.file}:${at.line}:${at.column}: ${message}`:message,options.
cause===void 0?void 0:{cause:options.cause}),this.position=at??null,this.problem=message,this.kind=options.kind??null}};var InfrastructureError=class extends ChaosError{name="InfrastructureError"};function describeError(error2){let parts=[],current=error2;for(let depth=0;current!=null&&depth<8;depth++){let text2=current instanceof AggregateError&&current.
errors.length>0?current.errors.map(describeError).join("; "):current instanceof Error?current.message||current.name:String(current);parts.some(part=>part.includes(
text2))||parts.push(text2),current=current instanceof Error?current.cause:void 0}return parts.join(": ")}function parseAddress(text2){let colon=text2.lastIndexOf(":"),digits=text2.slice(colon+1),port=Number(digits);if(colon<0||!/^\d{1,5}$/.test(digits)||port>65535)
throw new InfrastructureError(`expected an address HOST:PORT, got '${text2}'`);let host=text2.slice(0,colon);return{host:/^\[.*\]$/.test(host)?host.slice(1,-1):
host,port}}function authorityOf({host,port}){return host.includes(":")?`[${host}]:${port}`:`${host}:${port}`}function formatAddress(address2){return`${address2.
host}:${address2.port}`}function requiredText(env,name){let text2=env[name];if(text2)return text2;throw new UsageError(`the environment variable ${name} is not set`)}function integer(env,name,fallback,{
low,high}){let text2=env[name];if(text2===void 0||text2==="")return fallback;let value=Number(text2);if(/^\d+$/.test(text2)&&value>=low&&value<=high)return value;
throw new UsageError(`${name} must be a whole number ${low}..${high}, not '${text2}'`)}function addresses(env,name){return requiredText(env,name).split(",").map(
text2=>parseAddress(text2.trim()))}function oneOf(env,name,words){let text2=env[name];if(text2===void 0||text2==="")return words[0];let word=words.find(candidate=>candidate===
text2);if(word!==void 0)return word;throw new UsageError(`${name} must be one of ${words.join(", ")}, not '${text2}'`)}var import_node_http=require("node:http");var ForbiddenError=class extends Error{},bodyLimitBytes=1024*1024;async function serveHttp(handler,port,host){let stopping=!1,server=(0,import_node_http.createServer)(
(request4,response)=>{stopping&&response.setHeader("connection","close");try{handler(request4,response)?.catch(error2=>sendError(response,error2))}catch(error2){
sendError(response,error2)}});server.keepAliveTimeout=65e3,await listen(server,port,host);let address2=server.address();return{port:typeof address2=="object"&&address2?
address2.port:port,stop:async(lameDuckMs2,graceMs2)=>{stopping=!0,await systemClock.sleep(lameDuckMs2);let closed=new Promise(resolve2=>server.close(()=>resolve2())),
sweep=setInterval(()=>server.closeIdleConnections(),20),hardEnd=setTimeout(()=>server.closeAllConnections(),graceMs2);await closed,clearInterval(sweep),clearTimeout(
hardEnd)}}}function sendText(response,status,text2,headers={}){send(response,status,"text/plain; charset=utf-8",text2,headers)}function sendJson(response,body){
send(response,200,"application/json",`${JSON.stringify(body)}
`)}async function readJson(request4){let chunks=[],bytes=0;for await(let chunk of request4){if(bytes+=chunk.length,bytes>bodyLimitBytes)throw new UsageError(`th\
e body is over ${bodyLimitBytes} bytes`);chunks.push(chunk)}try{return JSON.parse(Buffer.concat(chunks).toString("utf8"))}catch(cause){throw new UsageError(`the\
 body is not JSON: ${describeError(cause)}`,{cause})}}function send(response,status,type,body,headers={}){response.sendDate=!1,response.writeHead(status,{"conte\
nt-type":type,"content-length":Buffer.byteLength(body),"cache-control":"no-store",...headers}),response.end(body)}function sendError(response,error2){if(response.
headersSent)return void response.destroy();let status=error2 instanceof UsageError?400:error2 instanceof ForbiddenError?403:500;sendText(response,status,`${describeError(
error2)}
`)}function listen(server,port,host){return new Promise((resolve2,reject)=>{server.once("error",cause=>reject(new InfrastructureError(`cannot listen on port ${port}\
: ${cause.message}`,{cause}))),server.listen({port,...host===void 0?{}:{host}},()=>resolve2())})}var import_node_crypto=require("node:crypto");function tokenHeader(token){return{authorization:`Bearer ${token}`}}function tokenCheck(token){if(!token)return()=>!1;let digest=text2=>(0,import_node_crypto.hash)(
"sha256",text2,"buffer"),expected=digest(tokenHeader(token).authorization);return({headers})=>(0,import_node_crypto.timingSafeEqual)(digest(headers.authorization??
""),expected)}function sendUnauthorized(response){sendText(response,401,`this needs the run's token
`,{"www-authenticate":"Bearer"})}var import_node_events=require("node:events"),import_node_http2=require("node:http");var serviceUnavailable="http-503-retry-after",notSent="generator-late";var notHeard="not-heard";function classifyAnswer({status,headers},value){let reported=one(headers["x-outcome"]),node=one(headers["x-node"]),outcome=reported==="ok"||reported==="rejected"||
reported==="indeterminate"?reported:status>=200&&status<300?"ok":status>=400&&status<500?"rejected":"indeterminate";if(outcome==="ok")return value===null?{outcome:"\
indeterminate",value:null,error:"no-number",node}:{outcome,value,error:null,node};let hasRetryAfter=status===503&&headers["retry-after"]!==void 0,error2=one(headers["\
x-error"])??(hasRetryAfter?serviceUnavailable:`http-${status}`);return{outcome,value:null,error:error2,node}}var neverSent=new Set(["ECONNREFUSED","EHOSTUNREACH",
"ENETUNREACH","EADDRNOTAVAIL","UND_ERR_CONNECT_TIMEOUT","connect-timeout"]);function classifyFailure(error2){let code=errorCode(error2);return{outcome:neverSent.
has(code)?"rejected":"indeterminate",value:null,error:code,node:null}}function errorCode(error2){if(error2 instanceof AggregateError&&error2.errors.length>0)return errorCode(
error2.errors[0]);if(error2 instanceof Error){let{code}=error2;return code??(error2.cause===void 0?error2.name:errorCode(error2.cause))}return String(error2)}function one(header){
return(Array.isArray(header)?header[0]:header)??null}var ownPattern=/I have been hit (\d+) times since deployment\./;function hitCounterProtocol(headers={}){return{spec:{kind:"hit-counter",headers},request:key=>({
method:"GET",path:key==="hits"?"/":`/?key=${encodeURIComponent(key)}`,headers}),answer(response,body){let value=Number(ownPattern.exec(body.toString())?.[1]);return classifyAnswer(
response,Number.isSafeInteger(value)?value:null)}}}function jobProtocol(headers){return{spec:{kind:"jobs",headers},request:hitCounterProtocol(headers).request,answer:response=>({
...classifyAnswer(response,0),value:null})}}function slotOperation({idPrefix,keys},slot){return{id:`${idPrefix}${slot.toString(36)}`,key:keys[slot%keys.length]??""}}var tooLate={outcome:"rejected",value:null,error:notSent,node:null};function startOpenLoop(options){let intervalUs=1e6/options.ratePerSecond,{share}=options,startedUs=share?.
startUs??options.nowUs(),stride=share?.count??1,acknowledged=new Map(options.keys.map(key=>[key,0])),freeLanes=[],lanes=0,next=share?.index??0,inFlight=0,stopped=!1,
drained=null,sample={scheduled:0,started:0,maxLagUs:0},start=(slot,intendedUs)=>{let{id,key}=slotOperation(options,slot),worker=freeLanes.pop()??lanes++,startUs=options.
nowUs();inFlight++,sample.started++,sample.maxLagUs=Math.max(sample.maxLagUs,startUs-intendedUs);let end=answer=>{inFlight--,freeLanes.push(worker),answer.outcome===
"ok"&&acknowledged.set(key,(acknowledged.get(key)??0)+1),options.onOperation({id,key,worker,intendedUs:Math.round(intendedUs),startUs,endUs:options.nowUs(),...answer}),
stopped&&inFlight===0&&drained?.()};startUs-intendedUs>options.latestMs*1e3?end(tooLate):options.target.hit(key,id,end)},tick=()=>{if(stopped)return;let now=options.
nowUs();for(;;){let intendedUs=startedUs+next*intervalUs;if(intendedUs>now||share?.isPastEnd(next))break;if(inFlight>=options.maxInFlight||share?.isHeld(next)){
sample.maxLagUs=Math.max(sample.maxLagUs,now-intendedUs);break}sample.scheduled++,start(next,intendedUs),next+=stride}let untilNextMs=(startedUs+next*intervalUs-
options.nowUs())/1e3;timer=setTimeout(tick,Math.max(0,Math.min(untilNextMs,50)))},timer=setTimeout(tick,0),takeSample=()=>{let overdueUs=share?.isPastEnd(next)?
0:options.nowUs()-startedUs-next*intervalUs;options.onSample({...sample,maxLagUs:Math.max(sample.maxLagUs,overdueUs),inFlight}),sample={scheduled:0,started:0,maxLagUs:0}},
sampler=setInterval(takeSample,1e3);return{acknowledged,get nextSlot(){return next},async drain(){stopped=!0,clearTimeout(timer),clearInterval(sampler),takeSample(),
inFlight>0&&await new Promise(resolve2=>{drained=resolve2})}}}var fastRate=1e3,requests=500,ratePerSecond=5e3;async function warmUp(wantedRate,nowUs,openTarget){if(wantedRate<fastRate)return;let server=(0,import_node_http2.createServer)(
(_,response)=>{response.setHeader("x-outcome","ok").setHeader("x-node","warm-up"),response.end(`I have been hit 1 times since deployment.
`)}).listen(0,"127.0.0.1");await(0,import_node_events.once)(server,"listening");let{port}=server.address(),origin=`http://127.0.0.1:${port}`,target=openTarget({
origin,timeoutMs:1e3,protocol:hitCounterProtocol()});await new Promise(resolve2=>{let ended=0,loop=startOpenLoop({target,keys:["hits"],ratePerSecond,maxInFlight:requests,
latestMs:1e3,idPrefix:"warm-up:",nowUs,onOperation:()=>{++ended===requests&&loop.drain().then(resolve2)},onSample:()=>{}})}),await target.close(),server.closeAllConnections(),
server.close()}var import_node_http3=require("node:http");function afterSockets(expired,...args){setImmediate(expired,...args)}var maxConnections=1024,keepAliveMs=1e4;function httpTarget(pool,options){return{hit(key,opId,end){let{method,path,headers}=options.protocol.request(key);new Hit(
options,end,pool).send({method,path,headers:{...headers,"x-op-id":opId}})},close:()=>pool.destroy()}}var RequestTimeout=class extends Error{code;constructor(code){
super(code),this.code=code}},Hit=class{#options;#pool;#sent=null;#redirects=0;#end;#timer;#controller=null;isLate=!1;#status=0;#headers={};#body=[];constructor(options,end,pool){
this.#options=options,this.#pool=pool,this.#end=end,this.#timer=setTimeout(expire,options.timeoutMs,this)}send(request4){this.#sent=request4,this.#body=[],this.#pool.
dispatch(request4.method==="POST"?{...request4,body:""}:request4,this)}expire(){this.isLate=!0,afterSockets(giveUp,this)}giveUp(){if(this.#end===null)return;let timeout2=new RequestTimeout(
this.#controller?"timeout":"connect-timeout");this.#finish(classifyFailure(timeout2)),this.#controller?.abort(timeout2)}onRequestStart(controller){if(this.#controller=
controller,this.isLate)throw new RequestTimeout("connect-timeout")}onResponseStart(_,status,headers){this.#status=status,this.#headers=headers}onResponseData(_,chunk){
this.#body.push(chunk)}onResponseEnd(){let{protocol}=this.#options,response={status:this.#status,headers:this.#headers},next=this.#sent&&this.#end&&protocol.redirect?.(
this.#sent,response,this.#redirects);next?(this.#redirects++,this.send(next)):this.#finish(protocol.answer(response,Buffer.concat(this.#body)))}onResponseError(_,error2){
this.#finish(classifyFailure(error2))}#finish(answer){clearTimeout(this.#timer);let end=this.#end;this.#end=null;let isUnknown=this.#redirects>0&&answer.outcome===
"rejected";end?.(isUnknown?{...answer,outcome:"indeterminate"}:answer)}};function expire(hit){hit.expire()}function giveUp(hit){hit.giveUp()}function openNodeTarget(options,via=options.origin){let{hostname,port}=new URL(via),named2=new URL(options.origin).host,host=hostname.replace(/^\[|\]$/g,""),agent=new import_node_http3.Agent(
{keepAlive:!0,timeout:keepAliveMs,maxSockets:maxConnections,maxFreeSockets:maxConnections}),waiting=[],active=0,sendWaiting=()=>{for(;active<maxConnections;){let[
next,exchange]=waiting.shift()??[];if(!next||!exchange)return;try{if(exchange.isLate)throw new RequestTimeout("connect-timeout");let{method,path}=next,headers={
host:named2,...next.headers},outgoing=(0,import_node_http3.request)({host,port,agent,method,path,headers});active++,outgoing.once("close",()=>{active--,sendWaiting()}),
sendWhenConnected(outgoing,exchange,options.timeoutMs)}catch(error2){exchange.onResponseError(null,error2)}}};return httpTarget({dispatch(next,exchange){waiting.
push([next,exchange]),sendWaiting()},async destroy(){waiting.length=0,agent.destroy()}},options)}function sendWhenConnected(outgoing,exchange,timeoutMs8){let controller={
abort:reason=>{outgoing.destroy(reason)}},fail=error2=>exchange.onResponseError(controller,error2),send3=()=>{try{exchange.onRequestStart(controller),outgoing.end()}catch(error2){
controller.abort(error2)}};outgoing.on("error",fail),outgoing.once("socket",socket=>{if(!socket.connecting)return send3();let timer=setTimeout(()=>controller.abort(
new RequestTimeout("connect-timeout")),timeoutMs8);outgoing.once("close",()=>clearTimeout(timer)),socket.once("connect",()=>{clearTimeout(timer),send3()})}),outgoing.
once("response",response=>{exchange.onResponseStart(controller,response.statusCode??0,response.headers),response.on("data",chunk=>exchange.onResponseData(controller,
chunk)),response.once("end",()=>exchange.onResponseEnd()),response.on("error",fail)})}var import_node_vm=require("node:vm");var limitMs=1e3,search=new import_node_vm.Script("search()"),UserPattern=class extends RegExp{#context=(0,import_node_vm.createContext)({});#isTooSlow=!1;get isTooSlow(){
return this.#isTooSlow}exec(page){this.#context.search=()=>super.exec(page);let start=process.cpuUsage();for(;!this.#isTooSlow;)try{return search.runInContext(this.#context,
{timeout:limitMs})}catch(error2){if(error2.code!=="ERR_SCRIPT_EXECUTION_TIMEOUT")throw error2;let{user,system}=process.cpuUsage(start);this.#isTooSlow=(user+system)/
1e3>=limitMs}return null}};function isTooSlow(pattern){return pattern instanceof UserPattern&&pattern.isTooSlow}function throwIfTooSlow(pattern){if(isTooSlow(pattern))
throw new UsageError(`--pattern ${pattern.source} takes too long: more than ${formatMs(limitMs)} of CPU for one page. Remove nested repetition such as (.*)* and\
 a leading .*; the words next to the number are enough, as in '(\\d+) visits'`)}var number=String.raw`\d{1,2}(?:,\d\d)+,\d{3}|\d+(?:[.,'’ \u00a0\u2009\u202f]\d{3})*`;function readPageNumber(body,pattern){let match=pattern.exec(body),digits=match?wholeNumber(body,match).replaceAll(/[^\d]/g,""):"";return digits!==""&&Number.isSafeInteger(
Number(digits))?Number(digits):null}var groupsAfter=/^(?:[,.'’\u00a0\u2009\u202f]\d{3})+(?!\d|[.,]\d)/,groupsBefore=/(?<![\d.,'’])\d{1,3}(?:[,.'’\u00a0\u2009\u202f]\d{3})*[,.'’\u00a0\u2009\u202f]$/,
maxGroupChars=16;function wholeNumber(body,match){let found2=match[1]??match[0];if(found2.length>3||!/^\d+$/.test(found2)||/^\s*[[{]/.test(body))return found2;let start=match.
index+match[0].indexOf(found2),end=start+found2.length,after=groupsAfter.exec(body.slice(end,end+maxGroupChars))?.[0]??"";return`${found2.length===3?groupsBefore.
exec(body.slice(Math.max(0,start-maxGroupChars),start))?.[0]??"":""}${found2}${after}`}var import_node_zlib=require("node:zlib"),decoders=new Map([["gzip",import_node_zlib.gunzipSync],["x-gzip",import_node_zlib.gunzipSync],["deflate",import_node_zlib.inflateSync],
["br",import_node_zlib.brotliDecompressSync]]),maxBytes=4*1024*1024;function pageText(body,encoding){let name=String(encoding??"identity").trim().toLowerCase(),
decode=decoders.get(name);if(decode===void 0)return withPlainDigits(body.toString());try{return withPlainDigits(decode(body,{maxOutputLength:maxBytes}).toString())}catch{
return body.toString("latin1")}}var otherDigit=new RegExp("(?!\\d)\\p{Nd}","u"),otherDigits=new RegExp("(?!\\d)\\p{Nd}|٬","gu"),odometer=/(<(\w+)([^<>]*)>)\d<\/\2>(?:\s*<\2\3>\d<\/\2>){3,}/g;
function withPlainDigits(text2){let plain=otherDigit.test(text2)?text2.replaceAll(otherDigits,plainDigit):text2;return plain.includes("</")?plain.replaceAll(odometer,
row=>[...row.matchAll(/>(\d)</g)].map(([,d])=>d).join("")):plain}function plainDigit(digit){let code=digit.codePointAt(0)??0;if(digit==="٬")return",";let value=0;
for(;value<9&&otherDigit.test(String.fromCodePoint(code-value-1));)value++;return String(value)}function pageRequest(page){return page.startsWith("POST ")?{method:"POST",path:page.slice(5)}:{method:"GET",path:page}}function pathOn(link,{origin,path,host}){
let to=URL.parse(link,`${origin}${path}`);return to!==null&&(to.origin===origin||to.host===host)?`${to.pathname}${to.search}`:null}function nextPath(status,location,at){
return status<300||status>=400||typeof location!="string"?null:pathOn(location,at)}var maxRedirects=3;function cookiesAfter(sent,set){let pairs=[sent,...[set??[]].
flat()].flatMap((text2,at)=>at===0?text2.split("; "):text2.split(";")[0]??"");return[...new Map(pairs.filter(pair=>pair.includes("=")).map(pair=>[pair.split("=")[0],
pair.trim()])).values()].join("; ")}function pageProtocol(page,namesServer=!0){return{spec:{kind:"page",path:page.path,headers:page.headers,pattern:page.pattern.
source,isUserPattern:page.pattern instanceof UserPattern,namesServer},request:()=>({...pageRequest(page.path),headers:page.headers}),answer(response,body){let text2=pageText(
body,response.headers["content-encoding"]),answer=classifyAnswer(response,readPageNumber(text2,page.pattern));return namesServer?answer:{...answer,node:null}},redirect({
path,headers},response,redirects){let at={origin:page.origin,path,host:headers.host},next=nextPath(response.status,response.headers.location,at);if(next===null||
redirects===maxRedirects)return null;let cookie=cookiesAfter(headers.cookie??"",response.headers["set-cookie"]);return{method:"GET",path:next,headers:cookie===""?
headers:{...headers,cookie}}}}}function protocolFrom(spec,origin){switch(spec.kind){case"hit-counter":return{protocol:hitCounterProtocol(spec.headers)};case"jobs":return{protocol:jobProtocol(
spec.headers)};case"page":{let pattern=new(spec.isUserPattern?UserPattern:RegExp)(spec.pattern);return{protocol:pageProtocol({...spec,origin,pattern},spec.namesServer),
validate:()=>throwIfTooSlow(pattern)}}}}var maxBuffered=5e4,maxBatch=5e3,abandonedMs=6e4,handOverMs=2e3;function startSharedLoad(start,nowUs){let{origin,requestTimeoutMs,index,count,startUs}=start,{protocol,
validate}=protocolFrom(start.protocol,origin),target=openNodeTarget({origin,timeoutMs:requestTimeoutMs,protocol},start.appOrigin),buffered=[],confirmed=0,orders={
seq:0,leaseSlot:0,endSlot:null,stop:!1},stopping=null,ended=null,isHandedOver=!1,loop=startOpenLoop({target,keys:start.keys,ratePerSecond:start.ratePerSecond,share:{
index,count,startUs,isPastEnd:slot=>orders.endSlot!==null&&slot>=orders.endSlot,isHeld:slot=>slot>=orders.leaseSlot||buffered.length>=maxBuffered},maxInFlight:start.
maxInFlight,latestMs:requestTimeoutMs,idPrefix:start.idPrefix,nowUs,onOperation:operation=>buffered.push(operation),onSample:sample=>buffered.push({...sample,atUs:nowUs()})}),
stop=reason=>(stopping??=loop.drain().then(async()=>{clearTimeout(abandoned),await target.close(),console.log(`stopped before slot ${loop.nextSlot}: ${reason}`),
ended=reason}),stopping),abandoned=setTimeout(()=>{stop("it no longer heard from the run")},abandonedMs);return{poll(poll){stopping===null&&abandoned.refresh(),
poll.seq>orders.seq&&(orders=poll),orders.stop&&stop("the load was drained"),confirmed+=buffered.splice(0,Math.max(0,poll.received-confirmed)).length;let hasMore=buffered.
length>maxBatch;return isHandedOver||=ended!==null&&!hasMore,{entries:buffered.slice(0,maxBatch),hasMore,nextSlot:loop.nextSlot,ended:hasMore?null:ended,invalid:failureOf(
validate)}},async terminate(){await stop("its pod was terminated");let untilUs=nowUs()+handOverMs*1e3;for(;!isHandedOver&&nowUs()<untilUs;)await systemClock.sleep(
20)}}}function failureOf(validate){try{return validate?.(),null}catch(error2){return describeError(error2)}}async function startGenerator(env,host,nowUs=systemClock.nowUs){let hasToken=tokenCheck(requiredText(env,"RKC_TOKEN")),boot=(0,import_node_crypto2.randomUUID)(),
kernel=kernelClock(),echo=()=>({monoUs:nowUs(),boot,kernel}),load=null,isStopping=!1,routes={"POST /echo":echo,async"POST /warm-up"(body){let{ratePerSecond:ratePerSecond2}=body;
return await warmUp(ratePerSecond2,nowUs,openNodeTarget),{}},"POST /start"(body){let start=body;if(start.boot!==boot)throw new ForbiddenError("this start is for\
 another process");if(load!==null||isStopping)throw new ForbiddenError("a generator starts only once");return load=startSharedLoad(start,nowUs),console.log(`gen\
erator ${start.index} of ${start.count} started`),{}},"POST /poll"(body){let poll=body;if(poll.boot!==boot||load===null)throw new ForbiddenError("it was never s\
tarted");return{...load.poll(poll),...echo()}}},http=await serveHttp(async(request4,response)=>{let name=`${request4.method} ${request4.url}`;if(name==="GET /he\
althz")return sendText(response,200,`ok
`);if(!hasToken(request4))return sendUnauthorized(response);let route2=routes[name];if(!route2)return sendText(response,404,`no route ${name}
`);sendJson(response,await route2(await readJson(request4)))},integer(env,"PORT",8080,{low:0,high:65535}),host);return{port:http.port,async stop(_lameDuckMs,graceMs2){
isStopping=!0,await load?.terminate(),await http.stop(0,graceMs2)}}}var exitCodes={pass:0,fail:1,inconclusive:2,error:3,usage:64,interrupted:130};var import_node_v8=require("node:v8"),import_node_vm2=require("node:vm");function exitProcess(code){(0,import_node_v8.setFlagsFromString)("--no-sparkplug"),(0,import_node_v8.setFlagsFromString)(
"--no-maglev"),(0,import_node_v8.setFlagsFromString)("--no-turbofan"),(0,import_node_v8.setFlagsFromString)("--expose-gc"),(0,import_node_vm2.runInNewContext)("\
gc")(),process.exit(code)}function parseInfo(text2){let sections=new Map,section=null;for(let[index,line]of text2.split(/\r?\n/).entries()){let colon=line.indexOf(":");if(line.startsWith(
"#"))section=new Map,sections.set(line.slice(1).trim().toLowerCase(),section);else if(section&&colon>0)section.set(line.slice(0,colon),line.slice(colon+1).trimEnd());else if(line.
trim()!=="")throw new InfrastructureError(`INFO line ${index+1}: expected '# Section' or 'name:value', got '${line}'`)}return sections}function serverInfo(info){
let field2=fieldsOf(info,"server"),valkey=info.get("server")?.get("valkey_version");return{version:valkey?`valkey ${valkey}`:field2("redis_version"),runId:field2(
"run_id"),mode:info.get("server")?.get("server_mode")??field2("redis_mode")}}function replicationInfo(info){let field2=fieldsOf(info,"replication"),role=field2(
"role");if(role!=="master"&&role!=="slave")throw new InfrastructureError(`INFO replication: expected role master or slave, got '${role}'`);let replicas=[...info.
get("replication")??[]].filter(([name])=>/^(slave|replica)\d+$/.test(name)),slave=role==="slave";return{role,masterHost:slave?field2("master_host"):null,masterPort:slave?
portOf(field2("master_port")):null,masterLink:slave?field2("master_link_status")==="up"?"up":"down":null,connectedReplicas:replicas.map(([,value])=>parseReplica(
value)),...info.get("replication")?.get("replica_announced")==="0"?{unannounced:!0}:{},...info.get("replication")?.get("slave_priority")==="0"?{barred:!0}:{}}}function replicationOffset(info){
let fields2=info.get("replication"),text2=fields2?.get(fields2.get("role")==="slave"?"slave_repl_offset":"master_repl_offset");return text2!==void 0&&/^-?\d+$/.
test(text2)?Number(text2):null}function parseReplica(value){let pairs=new Map(value.split(",").map(pair=>{let equals=pair.indexOf("=");return[pair.slice(0,equals),
pair.slice(equals+1)]})),ip=pairs.get("ip"),port=pairs.get("port"),state=pairs.get("state");if(ip===void 0||port===void 0||state===void 0)throw new InfrastructureError(
`INFO replication: expected a replica's ip, port and state, got '${value}'`);return{ip,port:portOf(port),state}}function portOf(text2){if(/^\d{1,5}$/.test(text2))
return Number(text2);throw new InfrastructureError(`INFO replication: expected a port, got '${text2}'`)}function fieldsOf(info,section){return name=>{let value=info.
get(section)?.get(name);if(value!==void 0)return value;throw new InfrastructureError(`INFO ${section}: ${name} is missing (sections: ${[...info.keys()].join(", ")||
"none"})`)}}function roleInHello(reply){return Array.isArray(reply)&&reply.includes("role")?String(reply[reply.indexOf("role")+1]):null}var import_node_net=require("node:net"),import_node_tls=require("node:tls");var NotSentError=class extends ChaosError{name="NotSentError"};function classify(error2,sent){if(error2 instanceof NotSentError)return{outcome:"rejected",errorClass:transportClass(
error2.cause)??"not-connected"};if(isReplyError(error2)){let code=/^([A-Z][A-Z0-9_-]*)(?= |$)/.exec(error2.message)?.[1];return code!==void 0?{outcome:"rejected",
errorClass:code}:{outcome:sent?"indeterminate":"rejected",errorClass:"unknown-reply"}}return{outcome:sent?"indeterminate":"rejected",errorClass:transportClass(error2)??
(sent?"unknown":"not-connected")}}function isReplyError(error2){return error2 instanceof Error&&error2.name==="ReplyError"}function serversWord(error2){return isReplyError(error2)?error2:error2 instanceof
Error?serversWord(error2.cause):null}function replyError(message){let limit=Error.stackTraceLimit;Error.stackTraceLimit=0;let error2=new Error(message);return Error.
stackTraceLimit=limit,error2.name="ReplyError",error2}function timeoutError(){return new Error("Command timed out")}function closedError(cause){return new Error(
"Connection is closed.",cause?{cause}:void 0)}function transportClass(error2){if(!(error2 instanceof Error))return null;if(isReplyError(error2))return classify(
error2,!1).errorClass;let{code,syscall}=error2;if(code==="ETIMEDOUT"&&syscall==="connect")return"connect-timeout";if(error2.message==="Command timed out")return"\
timeout";if(typeof code=="string")return code;let caused=transportClass(error2.cause);return caused!==null?caused:error2.message.startsWith("Connection is close\
d")?"closed":null}var separator=/[\s"'<>,]/;function splitsWord(text2,at){return at>0&&at<text2.length&&!separator.test(text2.slice(at-1,at+1))}function firstWords(text2,maxLength){
let end=maxLength;for(;splitsWord(text2,end);)end--;return text2.slice(0,end)}function replyText(reply){return firstWords(JSON.stringify(reply)??String(reply),200)}function encodeCommands(argvs){let text2="";for(let argv of argvs){text2+=
`*${argv.length}\r
`;for(let word of argv)text2+=`$${Buffer.byteLength(word)}\r
${word}\r
`}return text2}var cr=13,lf=10,[simple,error,integer2,bulk,list]=[43,45,58,36,42],RespReader=class{#onReply;#rest=null;#open=[];constructor(onReply){this.#onReply=
onReply}read(bytes){let data=this.#rest===null?bytes:Buffer.concat([this.#rest,bytes]);this.#rest=null;let at=0;for(;at<data.length;){let next=this.#one(data,at);
if(next<0){this.#rest=Buffer.from(data.subarray(at));return}at=next}}#one(data,at){let end=data.indexOf(cr,at),type=data[at];if(!(type===simple||type===error||type===
integer2||type===bulk||type===list))throw notResp(data,at);if(end<0||end+1>=data.length)return-1;if(data[end+1]!==lf)throw notResp(data,at);if(type===simple)this.#take(
data.toString("utf8",at+1,end));else if(type===error)this.#take(replyError(data.toString("utf8",at+1,end)));else if(type===integer2)this.#take(numberAt(data,at,
end));else{if(type===bulk)return this.#bulk(data,at,end);this.#list(numberAt(data,at,end))}return end+2}#bulk(data,at,end){let length=numberAt(data,at,end);if(length<
0)return this.#take(null),end+2;let from=end+2,to=from+length;if(to+2>data.length)return-1;if(data[to]!==cr||data[to+1]!==lf)throw notResp(data,at);return this.#take(
data.toString("utf8",from,to)),to+2}#list(length){length>0?this.#open.push({items:[],left:length}):this.#take(length<0?null:[])}#take(value){let whole=value;for(;;){
let open=this.#open.at(-1);if(!open)break;if(open.items.push(whole),--open.left>0)return;this.#open.pop(),whole=open.items}this.#onReply(whole)}};function numberAt(data,at,end){
let text2=data.toString("latin1",at+1,end);if(!/^[+-]?\d+$/.test(text2))throw notResp(data,at);return Number(text2)}function notResp(data,at){let seen=JSON.stringify(
data.toString("latin1",at,at+60));return new Error(`the server's answer is not RESP: ${seen}`)}var keepAliveMs2=3e4,readBytes=32*1024,Connection=class{address;#socket;#opensBy;#commandTimeoutMs;#batches=[];#onClose=[];#onPush=null;#remoteAddress="";#state="\
connecting";#pending=0;#closing=!1;#lastError=null;constructor({address:address2,localPort,commandTimeoutMs,tls=null}){this.address=address2,this.#commandTimeoutMs=
commandTimeoutMs;let reader=new RespReader(reply=>this.#receive(reply)),read3=bytes=>{try{reader.read(bytes)}catch(error2){let notResp2=error2 instanceof Error?
error2:new Error(String(error2));this.#endAll(notResp2),socket.destroy(notResp2)}};this.#opensBy=tls?"secureConnect":"connect";let ends={host:address2.host,port:address2.
port,localPort},socket=tls?openTls(ends,tls,read3):openPlain(ends,read3);this.#socket=socket,socket.on(this.#opensBy,()=>{let{remoteAddress:host=address2.host,remotePort:port=address2.
port}=socket;this.#remoteAddress=formatAddress({host,port}),this.#state="ready"}),socket.on("error",error2=>{this.#lastError??=error2}),socket.on("end",()=>{this.#state=
"ended",socket.destroy()}),socket.on("close",()=>this.#closed())}get remoteAddress(){return this.#remoteAddress}get isReady(){return this.#state==="ready"&&!this.#closing&&
this.#socket.writable}onClose(listener){this.#socket.closed?listener(this.#lastError):this.#onClose.push(listener)}onPush(listener){this.#onPush=listener}opened(timeoutMs8){
return new Promise((resolve2,reject)=>{let timer=setTimeout(afterSockets,timeoutMs8,()=>{this.#state==="connecting"&&this.#socket.destroy(connectTimeout())});this.#socket.
once(this.#opensBy,()=>{clearTimeout(timer),resolve2()}),this.onClose(error2=>{clearTimeout(timer),reject(error2??closedError(null))})})}async send(argv){let[reply]=await this.
pipeline([argv]);if(reply instanceof Error)throw reply;return reply}pipeline(argvs){return this.pipelineEncoded(encodeCommands(argvs),argvs.length)}async pipelineEncoded(commands,size){
if(!this.isReady)throw this.#notSent();if(size===0)return[];this.#pending++;try{return await new Promise(resolve2=>{let batch={replies:[],size,end:resolve2,timer:void 0};
batch.timer=setTimeout(afterSockets,this.#commandTimeoutMs,expire2,batch),this.#batches.push(batch),this.#socket.write(commands)})}finally{this.#pending--,this.#closing&&
this.#pending===0&&this.close()}}close(){this.#closing=!0,this.#socket.destroy()}closeWhenIdle(){this.#closing=!0,this.#pending===0&&this.close()}#receive(reply){
let[batch]=this.#batches;if(!batch){reply instanceof Error?this.#lastError??=reply:this.#onPush?.(reply);return}batch.replies.push(reply),!(batch.replies.length<
batch.size)&&(this.#batches.shift(),finish(batch,null))}#closed(){this.#state="ended",this.#endAll(closedError(this.#lastError));for(let listener of this.#onClose.
splice(0))listener(this.#lastError)}#endAll(error2){for(let batch of this.#batches.splice(0))finish(batch,error2)}#notSent(){return new NotSentError(`not sent: \
the connection to ${formatAddress(this.address)} is ${this.#closing?"closing":this.#state}`,this.#lastError?{cause:this.#lastError}:void 0)}};function openPlain(ends,read3){
return(0,import_node_net.connect)({...ends,noDelay:!0,keepAlive:!0,keepAliveInitialDelay:keepAliveMs2,onread:{buffer:Buffer.allocUnsafeSlow(readBytes),callback:(bytes,buffer)=>(read3(
Buffer.from(buffer.buffer,buffer.byteOffset,bytes)),!0)}})}function openTls(ends,{context},read3){let socket=(0,import_node_tls.connect)({...ends,secureContext:context,
checkServerIdentity:()=>{}});return socket.setNoDelay(!0),socket.setKeepAlive(!0,keepAliveMs2),socket.on("data",read3),socket}function finish(batch,error2){clearTimeout(
batch.timer);let{end,replies,size}=batch;batch.end=null,end?.(error2===null?replies:[...replies,...Array.from({length:size-replies.length},()=>error2)])}function expire2(batch){
finish(batch,timeoutError())}function connectTimeout(){return Object.assign(new Error("connect ETIMEDOUT"),{code:"ETIMEDOUT",syscall:"connect"})}var needlessPassword=/no password is set|without any password configured/;async function openConnection(options){let{address:address2,password,signal,connectTimeoutMs}=options,
connection=null,onAbort=()=>connection?.close();signal?.addEventListener("abort",onAbort,{once:!0});try{return signal?.throwIfAborted(),connection=new Connection(
options),await connection.opened(connectTimeoutMs),password!==null?await authenticate(connection,password,options):options.tls&&await accepted(connection),connection}catch(error2){
throw connection?.close(),new NotSentError(`cannot connect to ${formatAddress(address2)}`,{cause:signal?.aborted?signal.reason:error2})}finally{signal?.removeEventListener(
"abort",onAbort)}}async function withConnection(options,timeoutMs8,use){let connection=await openConnection({...options,...{connectTimeoutMs:timeoutMs8,commandTimeoutMs:timeoutMs8}});
return use(connection).finally(()=>connection.close())}async function accepted(connection){try{await connection.send(["PING"])}catch(error2){if(!isReplyError(error2))
throw error2}}async function authenticate(connection,password,{username,nextPassword,borrowed=!1}){let logIn=secret=>connection.send(username?["AUTH",username,secret]:
["AUTH",secret]);try{await logIn(password).catch(error2=>{let isWrong=isReplyError(error2)&&error2.message.startsWith("WRONGPASS");if(nextPassword===void 0||!isWrong)
throw error2;return logIn(nextPassword)})}catch(error2){if(isReplyError(error2)&&needlessPassword.test(error2.message)||borrowed&&isReplyError(error2)&&await letsIn(
connection))return;throw error2}}async function letsIn(connection){try{return await connection.send(["PING"]),!0}catch(error2){if(isReplyError(error2))return!1;
throw error2}}function isKeyPrefix(text2){return/^rkc:[\w-]+:$/.test(text2)}function hasKeyPrefix(key,prefix){return key.startsWith(prefix)||key.startsWith(`{${prefix}`)}var deleteCommands=[
"UNLINK","DEL"];function isUnavailable(message){return/^(NOPERM\b|ERR unknown command)/.test(message)}var import_node_crypto3=require("node:crypto"),import_node_tls2=require("node:tls");function tlsIdentity(ca,client){let own=client===null?{}:{cert:client.certificate,key:client.key};return readable("the CA",()=>new import_node_crypto3.X509Certificate(
ca)),readable("our certificate",()=>(0,import_node_tls2.createSecureContext)(own)),{context:(0,import_node_tls2.createSecureContext)({ca,...own})}}function readable(name,read3){
try{read3()}catch(error2){throw new UsageError(`${name} for TLS cannot be read: ${describeError(error2)}`)}}function loginsOf(env){let tls=tlsOf(env),login2=(username,password,nextPassword)=>({username:username||null,password:password||null,...nextPassword&&{nextPassword},
tls}),data={...login2(env.REDIS_USERNAME,env.REDIS_PASSWORD,env.REDIS_NEXT_PASSWORD),...env.REDIS_USER_IS_NEW&&{borrowed:!0}},shared=env.SENTINEL_NEXT_PASSWORD?
login2(void 0,env.SENTINEL_NEXT_PASSWORD,env.REDIS_PASSWORD):data,sentinel=env.SENTINEL_PASSWORD!==void 0?login2(env.SENTINEL_USERNAME,env.SENTINEL_PASSWORD,env.
SENTINEL_NEXT_PASSWORD):{...shared,borrowed:!0};return{data,sentinel}}function withoutPassword({tls}){return{password:null,tls:tls??null}}function tlsOf(env){let{
REDIS_TLS_CA:ca,REDIS_TLS_CERT:certificate,REDIS_TLS_KEY:key}=env;return ca?tlsIdentity(ca,certificate&&key?{certificate,key}:null):null}var pageKeys=1e3,timeoutMs=1e4;async function sweepKeys(env){let prefix=requiredText(env,"RKC_KEY_PREFIX");if(!isKeyPrefix(prefix))throw new UsageError(`RKC_KEY\
_PREFIX is not rkc:RUN_ID: '${prefix}'`);let login2=loginsOf(env).data,failures=[],deleted=0,masters=0,sweep=async address2=>{try{await connected(address2,login2,
async connection=>{if(await isMaster(connection)){masters++;for await(let keys of keysWithPrefix(connection,prefix)){let count=await deleteKeys(connection,keys.
map(key=>[key]));deleted+=count}}})}catch(error2){let text2=describeError(error2);failures.push({message:`${address2}: ${text2}`,lasting:isUnavailable(text2)})}};
return await Promise.all(requiredText(env,"RKC_SERVERS").split(",").map(sweep)),masters===0&&failures.length===0&&failures.push({message:"no server is a master",
lasting:!1}),{deleted,failures}}async function deleteKeys(connection,groups){let refusal3;for(let command2 of deleteCommands){let replies=await connection.pipeline(
groups.map(keys=>[command2,...keys]));if(refusal3=replies.find(reply=>reply instanceof Error),refusal3===void 0)return replies.reduce((sum,one2)=>sum+Number(one2),
0);if(!isUnavailable(refusal3.message))break}throw refusal3}async function connected(address2,login2,use){let connection=await openConnection({...login2,address:parseAddress(
address2),connectTimeoutMs:2e3,commandTimeoutMs:timeoutMs});try{return await use(connection)}finally{connection.close()}}async function isMaster(connection){return parseInfo(
String(await call(connection,["INFO","replication"]))).get("replication")?.get("role")==="master"}async function*keysWithPrefix(connection,prefix){let cursor="0";
do{let argv=["SCAN",cursor,"MATCH",`*${prefix}*`,"COUNT",String(pageKeys)],[next,names]=await call(connection,argv),keys=names.filter(name=>hasKeyPrefix(name,prefix));
keys.length>0&&(yield keys),cursor=String(next)}while(cursor!=="0")}async function call(connection,argv){let[reply=null]=await connection.pipeline([argv]);if(reply instanceof
Error)throw reply;return reply}var noRedisUp="no redis_up",refusedInputMark="the stand-in does not support ";var timeoutMs2=1e3;async function startExporter(env){let port=integer(env,"PORT",9121,{low:0,high:65535});if(env.REFUSED_INPUT){let text2=`# ${refusedInputMark}${env.
REFUSED_INPUT}
`;return serveHttp(async(_,response)=>sendText(response,200,text2),port)}let login2=loginsOf(env).data,ports2={low:1,high:65535},address2={host:env.REDIS_HOST||
"127.0.0.1",port:integer(env,"REDIS_PORT",6379,ports2)},info=()=>withConnection({...login2,address:address2},timeoutMs2,one2=>one2.send(["INFO"]).then(String));
return serveHttp(async(request4,response)=>{if(request4.url==="/"||request4.url==="/health")return sendText(response,200,`ok
`);if(request4.url!=="/metrics")return sendText(response,404,`GET /metrics
`);sendText(response,200,metricsOf(await info().catch(()=>null)))},port)}function metricsOf(info){let lines=["# TYPE redis_up gauge",`redis_up ${info===null?0:1}`];
if(info!==null){let fields2=new Map([...parseInfo(info).values()].flatMap(section=>[...section])),role=fields2.get("role")??"unknown",version=fields2.get("valke\
y_version")??fields2.get("redis_version")??"unknown";lines.push("# TYPE redis_instance_info gauge",`redis_instance_info{role="${role}",redis_version="${version}\
"} 1`,"# TYPE redis_connected_slaves gauge",`redis_connected_slaves ${Number(fields2.get("connected_slaves")??0)}`);let link=fields2.get("master_link_status");link!==
void 0&&lines.push("# TYPE redis_master_link_up gauge",`redis_master_link_up ${link==="up"?1:0}`)}return`${lines.join(`
`)}
`}var import_node_crypto5=require("node:crypto");var slotCount=16384,encoder=new TextEncoder,crcTable=Uint16Array.from({length:256},(_,byte)=>{let crc=byte<<8;for(let bit=0;bit<8;bit++)crc=crc&32768?crc<<1^4129:
crc<<1;return crc&65535});function crc16(bytes){let crc=0;for(let byte of bytes)crc=(crc<<8^(crcTable[crc>>8^byte]??0))&65535;return crc}function hashTag(key){let open=key.
indexOf("{"),close=open<0?-1:key.indexOf("}",open+1);return close>open+1?key.slice(open+1,close):null}function keySlot(key){return crc16(encoder.encode(hashTag(
key)??key))%slotCount}function coversSlot(range,slot){let[from=Number.NaN,to=from]=range.split("-").map(Number);return from<=slot&&slot<=to}function ledgerKey(key){if(hashTag(key)!==null)return`${key}:ledger`;if(key===""||key.includes("}"))throw new UsageError(`the counter key '${key}' cannot have a\
 ledger in its slot: use a key without braces, or with a hash tag such as '{a}:0'`);return`{${key}}:ledger`}var reconnectEveryMs=100,NodeLink=class{address;#options;#current=null;#opening=null;#failure=null;#closed=!1;constructor(address2,options){this.address=address2,
this.#options=options}get ready(){return this.#current?.connection.isReady?this.#current:null}async acquire(waitMs){if(this.ready)return this.ready;let{clock}=this.#options,
failure2=this.#failure;if(failure2&&clock.nowUs()-failure2.startedUs<reconnectEveryMs*1e3)throw new NotSentError(`no connection to ${formatAddress(this.address)}`,
{cause:failure2.error});return this.#opening??=this.#open().finally(()=>{this.#opening=null}),within(this.#opening,waitMs,()=>{let reason=new Error(`no connecti\
on to ${formatAddress(this.address)} in ${waitMs} ms`);return new NotSentError(reason.message,{cause:Object.assign(reason,{code:"connect-timeout"})})})}retire(connection){
this.#current?.connection===connection&&(this.#current=null),connection.closeWhenIdle()}close(){this.#closed=!0,this.#current?.connection.closeWhenIdle(),this.#current=
null}async#open(){let startedUs=this.#options.clock.nowUs();try{let connection=await openConnection({...this.#options,address:this.address});try{let node={connection,
nodeId:await identify(connection,this.#options.mode)};if(this.#closed)throw new NotSentError("the link is closed");return this.#current=node,this.#failure=null,
node}catch(error2){throw connection.close(),error2}}catch(error2){throw this.#failure={error:error2 instanceof NotSentError?error2.cause:error2,startedUs},error2 instanceof
NotSentError?error2:new NotSentError(`no answer from ${formatAddress(this.address)}`,{cause:error2})}}};async function identify(connection,mode){return mode==="\
cluster"?String(await connection.send(["CLUSTER","MYID"])):serverInfo(parseInfo(String(await connection.send(["INFO","server"])))).runId}async function within(promise,ms,error2){
let timer,late=new Promise((_,reject)=>{timer=setTimeout(afterSockets,ms,()=>reject(error2()))});try{return await Promise.race([promise,late])}finally{clearTimeout(
timer)}}var sendBudgetMs=200;async function inBudget(finding){let timer,late=new Promise(resolve2=>{timer=setTimeout(resolve2,sendBudgetMs/2)});await Promise.race([finding,
late]),clearTimeout(timer)}function unsent(error2,redirects){let{outcome,errorClass}=classify(error2,!1);return{outcome,value:null,errorClass,replicas:null,node:null,
redirects}}function parseRedirect(error2){let match=/^(MOVED|ASK) (\d{1,5}) (\S+)$/.exec(error2 instanceof Error?error2.message:"");if(!match)return null;let[,kind2,slot,target=""]=match;
try{let address2=parseAddress(target);return{kind:kind2==="ASK"?"ASK":"MOVED",slot:Number(slot),address:address2.host==="?"?{...address2,host:""}:address2}}catch{
return null}}async function attemptIncrement(connection,increment,asking){let{key,opId,wait,attempt}=increment;if(attempt)return attempt(connection,asking);let commands=[...asking?
[["ASKING"]]:[],["MULTI"],["INCR",key],["RPUSH",ledgerKey(key),opId],["EXEC"],...wait?[["WAIT",String(wait.replicas),String(wait.timeoutMs)]]:[]],replies;try{replies=
await connection.pipeline(commands)}catch(error2){return failed(error2,!(error2 instanceof NotSentError))}let[multi,incr,rpush,exec,waited]=replies.slice(asking?
1:0);return{...judgeTransaction(multi,incr,rpush,exec),replicas:typeof waited=="number"?waited:null}}function judgeTransaction(multi,incr,rpush,exec){if(typeof incr==
"number"||typeof rpush=="number")return judgeUnqueued(incr,rpush);for(let queued of[incr,rpush,multi]){let refused2=refusal(queued);if(refused2)return refused2}
if(exec instanceof Error)return failed(exec,!0);if(!Array.isArray(exec))return rejected("exec-null");let[value,length]=exec;if(typeof value=="number"&&typeof length==
"number")return applied(value);let error2=[value,length].find(reply=>reply instanceof Error),errorClass=error2?classify(error2,!0).errorClass:"unknown-reply";return value instanceof
Error?rejected(errorClass):unknown(errorClass)}function judgeUnqueued(incr,rpush){return typeof incr=="number"&&typeof rpush=="number"?applied(incr):unknown("sp\
lit-transaction")}function refusal(reply){if(!(reply instanceof Error))return null;let{outcome,errorClass}=classify(reply,!0);return outcome!=="rejected"?null:{
outcome,value:null,errorClass,redirect:parseRedirect(reply)}}function failed(error2,sent){let{outcome,errorClass}=classify(error2,sent);return{outcome,value:null,
errorClass,redirect:parseRedirect(error2),replicas:null}}var applied=value=>({outcome:"ok",value,errorClass:null,redirect:null}),rejected=errorClass=>({outcome:"\
rejected",value:null,errorClass,redirect:null}),unknown=errorClass=>({outcome:"indeterminate",value:null,errorClass,redirect:null});function parseClusterSlots(reply){if(!Array.isArray(reply))throw new InfrastructureError(`CLUSTER SLOTS: expected a list, got ${replyText(reply)}`);return reply.
map(parseRange)}function parseRange(entry,index){let fail=what=>{throw new InfrastructureError(`CLUSTER SLOTS entry ${index}: ${what} in ${replyText(entry)}`)};
if(!Array.isArray(entry))return fail("expected a list");let[from,to,...nodes]=entry;return!isSlot(from)||!isSlot(to)||from>to?fail("expected a slot range 0..163\
83"):nodes.length===0?fail("expected at least one node"):{from,to,nodes:nodes.map(node=>{let[host,port,id=""]=Array.isArray(node)?node:[];return!(typeof host=="\
string"||host===null)||!isPort(port)||typeof id!="string"?fail("expected [endpoint, port, id]"):host==="?"?{ip:"",port,id,lacksHostname:!0}:{ip:host??"",port,id}})}}
var isSlot=value=>Number.isInteger(value)&&Number(value)>=0&&Number(value)<slotCount,isPort=value=>Number.isInteger(value)&&Number(value)>=0&&Number(value)<=65535;var import_promises=require("node:dns/promises");async function askAtSeed(seed,options,ask3){for(let address2 of await resolve(seed)){let connection=await openConnection({...options,address:address2}).catch(()=>null);
if(!connection)continue;let found2=await ask3(connection).finally(()=>connection.close());if(found2!==null)return found2}return null}async function resolve({host,
port}){try{return(await(0,import_promises.lookup)(host,{all:!0})).slice(0,8).map(({address:address2})=>({host:address2,port}))}catch{return[]}}async function discoverSlots(connections,seed,options){for(let connection of connections){let found2=await ask(connection);if(found2)return found2}return askAtSeed(
seed,options,ask)}async function ask(connection){try{let ranges=parseClusterSlots(await connection.send(["CLUSTER","SLOTS"]));return ranges.length>0?{ranges,host:connection.
address.host}:null}catch{return null}}var SlotMap=class{#owners=new Array(slotCount).fill(void 0);ownerOf(slot){return this.#owners[slot]??null}owners(){let owners=new Set,last;for(let owner of this.#owners)
owner!==last&&owner!==void 0&&owners.add(owner),last=owner;return owners}learn(ranges,askedHost){for(let{from,to,nodes}of ranges){let master=nodes[0];master===void 0||
master.port===0||this.#owners.fill(formatAddress({host:master.ip||askedHost,port:master.port}),from,to+1)}}move(slot,address2){this.#owners[slot]=address2}};var maxRedirects2=5,discoverEveryMs=100,ClusterCounter=class{#seed;#options;#links=new Map;#slots=new SlotMap;#discovery=null;#discoveredUs=Number.NEGATIVE_INFINITY;#turn=0;constructor(seed,options){
this.#seed=seed,this.#options=options,this.#discover()}async increment(increment){let{clock}=this.#options,deadlineUs=clock.nowUs()+sendBudgetMs*1e3,slot=keySlot(
increment.key),redirects=[],asking=!1,target=this.#slots.ownerOf(slot)??await this.#discoverOwner(slot);for(;;){let node;try{node=await this.#acquire(target,slot,
(deadlineUs-clock.nowUs())/1e3)}catch(error2){return this.#discover(),unsent(error2,redirects)}let{redirect,...attempt}=await attemptIncrement(node.connection,increment,
asking);if(attempt.outcome==="indeterminate"?this.#replace(target,node):attempt.errorClass==="CLUSTERDOWN"&&this.#discover(),!redirect||redirects.length>=maxRedirects2)
return{...attempt,node:`${node.nodeId}@${node.connection.remoteAddress}`,redirects};target=this.#follow(redirect,node),asking=redirect.kind==="ASK",redirects.push(
`${redirect.kind} ${target}`)}}close(){for(let link of this.#links.values())link.close();this.#links.clear()}async#acquire(target,slot,waitMs){if(target===null){
let reason=new Error(`nobody is known to serve slot ${slot}`);throw new NotSentError(reason.message,{cause:Object.assign(reason,{code:"no-slot-owner"})})}return this.#link(
target).acquire(Math.max(1,waitMs))}#link(target){let link=this.#links.get(target);return link||(link=new NodeLink(parseAddress(target),this.#options),this.#links.
set(target,link)),link}#follow(redirect,from){let{host,port}=redirect.address,target=formatAddress({host:host||from.connection.address.host,port});return redirect.
kind==="MOVED"&&(this.#slots.move(redirect.slot,target),this.#discover()),target}#replace(target,node){target!==null&&this.#links.get(target)?.retire(node.connection),
this.#discover()}async#discoverOwner(slot){return await inBudget(this.#discover()),this.#slots.ownerOf(slot)}#discover(){let sinceMs=(this.#options.clock.nowUs()-
this.#discoveredUs)/1e3;return!this.#discovery&&sinceMs<discoverEveryMs?Promise.resolve():(this.#discovery??=this.#learn().finally(()=>{this.#discoveredUs=this.#options.
clock.nowUs(),this.#discovery=null}),this.#discovery)}async#learn(){let ready=[...this.#links.values()].flatMap(link=>link.ready?.connection??[]),turn2=this.#turn++%
(ready.length+1),inTurn=turn2===ready.length?[]:[...ready.slice(turn2),...ready.slice(0,turn2)],found2=await discoverSlots(inTurn,this.#seed,this.#options);if(!found2)
return;this.#slots.learn(found2.ranges,found2.host);let owners=this.#slots.owners();for(let[target,link]of this.#links)owners.has(target)||(link.close(),this.#links.
delete(target))}};var import_promises2=require("node:dns/promises");var notTheMaster=new Set(["READONLY","MASTERDOWN","NOREPLICAS"]),allOf=async host=>(await(0,import_promises2.lookup)(host,{all:!0})).map(({address:address2})=>address2),
SingleCounter=class{#address;#options;#resolve;#link;#turn=0;constructor(address2,options,resolve2=allOf){this.#address=address2,this.#options=options,this.#resolve=
resolve2,this.#link=new NodeLink(address2,options)}async increment(increment){let link=this.#link,node;try{node=await link.acquire(sendBudgetMs)}catch(error2){return link.
address!==this.#address&&this.#leave(link,this.#address),unsent(error2,[])}let{redirect:_,...attempt}=await attemptIncrement(node.connection,increment,!1),isRefused=notTheMaster.
has(attempt.errorClass);return(attempt.outcome==="indeterminate"||isRefused)&&link.retire(node.connection),isRefused&&await this.#askNext(link),{...attempt,node:`${node.
nodeId}@${node.connection.remoteAddress}`,redirects:[]}}close(){this.#link.close()}async#askNext(link){let hosts=[...await this.#resolve(this.#address.host).catch(
()=>[])].sort(),host=hosts[this.#turn%hosts.length];hosts.length<2||host===void 0||link!==this.#link||(this.#turn++,this.#leave(link,{...this.#address,host}))}#leave(link,address2){
link===this.#link&&(this.#link=new NodeLink(address2,this.#options),link.close())}};var DetectingCounter=class{#seed;#options;#counter=null;#detection=null;constructor(seed,options){this.#seed=seed,this.#options=options,this.#detect()}async increment(increment){
if(this.#counter===null&&await inBudget(this.#detect()),this.#counter!==null)return this.#counter.increment(increment);let cause=Object.assign(new Error("no ser\
ver has answered INFO"),{code:"no-server"});return unsent(new NotSentError(cause.message,{cause}),[])}close(){this.#counter?.close()}#detect(){return this.#detection??=
askAtSeed(this.#seed,this.#options,modeOf).then(mode=>{if(this.#detection=null,mode===null)return;let Kind=mode==="cluster"?ClusterCounter:SingleCounter;this.#counter=
new Kind(this.#seed,{...this.#options,mode})}),this.#detection}};function modeOf(connection){return connection.send(["INFO","cluster"]).then(info=>String(info).
includes("cluster_enabled:1")?"cluster":"single",()=>null)}var import_promises3=require("node:dns/promises");function loginCommands(words,database){return[...words.length>0?[["AUTH",...words]]:[],...database===0?[]:[["SELECT",String(database)]]]}function masterQuestion(name){
return["SENTINEL","GET-MASTER-ADDR-BY-NAME",name]}var roleQuestion=["HELLO","2"];function testCommand(key,writes){return[writes?"DEL":"EXISTS",key]}var stable={masters:["name","ip","port","flags","config-epoch","quorum","down-after-milliseconds","failover-timeout"],replicas:["ip","port","flags","master-host",
"master-port","master-link-status","slave-priority"],sentinels:["ip","port","runid","flags"]},read={masters:new Set(stable.masters),replicas:new Set(stable.replicas),
sentinels:new Set(stable.sentinels)};function masterNames(masters){return entriesOf(masters,"masters").map(entry=>entry.text("name"))}function parseSentinelMasters(masters,repliesOf){return entriesOf(masters,"masters").map(entry=>{let name=entry.text("name"),{replicas,sentinels}=repliesOf(name);
return{name,ip:entry.text("ip"),port:entry.count("port"),flags:entry.flags(),configEpoch:entry.count("config-epoch"),quorum:entry.count("quorum"),downAfterMs:entry.
count("down-after-milliseconds"),failoverTimeoutMs:entry.count("failover-timeout"),replicas:entriesOf(replicas,"replicas").map(replicaOf).sort(byAddress),sentinels:entriesOf(
sentinels,"sentinels").map(sentinelOf).sort(byAddress)}}).sort((a,b)=>compare(a.name,b.name))}function masterAddress(reply){if(reply===null)return null;let[host,
port]=Array.isArray(reply)?reply:[];if(typeof host=="string"&&typeof port=="string"&&/^\d{1,5}$/.test(port))return{host,port:Number(port)};throw new InfrastructureError(
`SENTINEL GET-MASTER-ADDR-BY-NAME: expected an address, got ${replyText(reply)}`)}function stableText(reply,list3){if(!Array.isArray(reply))return null;let text2="";
for(let entry of reply){if(!Array.isArray(entry))return null;for(let i=0;i<entry.length;i+=2)read[list3].has(entry[i])&&(text2+=`${entry[i]}\0${entry[i+1]}\0`);
text2+=`
`}return text2}function replicaOf(entry){let host=entry.text("master-host"),port=entry.count("master-port"),known=host!=="?"&&host!==""&&port!==0;return{ip:entry.
text("ip"),port:entry.count("port"),flags:entry.flags(),masterHost:known?host:null,masterPort:known?port:null,masterLinkStatus:known?entry.text("master-link-sta\
tus"):null,...entry.count("slave-priority")===0?{barred:!0}:{}}}function sentinelOf(entry){return{ip:entry.text("ip"),port:entry.count("port"),runId:entry.text(
"runid"),flags:entry.flags()}}function entriesOf(reply,list3){let command2=`SENTINEL ${list3.toUpperCase()}`;if(!Array.isArray(reply))throw new InfrastructureError(
`${command2}: expected a list, got ${replyText(reply)}`);return reply.map((flat,index)=>{let where=`${command2} entry ${index}`;if(!Array.isArray(flat)||flat.length%
2===1)throw new InfrastructureError(`${where}: expected names and values, got ${replyText(flat)}`);let text2=field2=>{for(let i=0;i<flat.length;i+=2){let value=flat[i+
1];if(flat[i]===field2&&typeof value=="string")return value}throw new InfrastructureError(`${where}: ${field2} is missing in ${replyText(flat)}`)};return{text:text2,
count:field2=>{let digits=text2(field2);if(/^\d+$/.test(digits))return Number(digits);throw new InfrastructureError(`${where}: expected a number as ${field2}, g\
ot '${digits.slice(0,100)}'`)},flags:()=>text2("flags").split(",").filter(Boolean).sort()}})}var byAddress=(a,b)=>compare(a.ip,b.ip)||a.port-b.port||compare(a.runId??
"",b.runId??""),compare=(a,b)=>a<b?-1:a>b?1:0;var MasterFinder=class{#name;#sentinels;#options;#turn=0;constructor(name,sentinels,options){this.#name=name,this.#sentinels=sentinels,this.#options=options}async find(){
let all=await this.#addresses(),first=all.length>0?this.#turn++%all.length:0;for(let address2 of[...all.slice(first),...all.slice(0,first)]){let found2=await this.#ask(
address2).catch(()=>null);if(found2!==null)return found2}return null}async#addresses(){let resolved=await Promise.all(this.#sentinels.map(async({host,port})=>{let found2=await(0,import_promises3.lookup)(
host,{all:!0}).catch(()=>[]);return found2.length===0?[{host,port}]:found2.map(({address:address2})=>({host:address2,port}))}));return[...new Map(resolved.flat().
map(address2=>[formatAddress(address2),address2])).values()]}async#ask(address2){let options={...this.#options,address:address2},connection=await openConnection(
options);try{let name=this.#name??masterNames(await connection.send(["SENTINEL","MASTERS"])).sort()[0];return name===void 0?null:masterAddress(await connection.
send(masterQuestion(name)))}finally{connection.close()}}};async function sendCommand(counter,key,argv,wait=null){let reply=null,attempt=async(connection,asking)=>{let replies;try{replies=await connection.pipeline([...asking?
[["ASKING"]]:[],[...argv],...wait?[["WAIT",String(wait.replicas),String(wait.timeoutMs)]]:[]])}catch(error2){return failed(error2,!(error2 instanceof NotSentError))}
let[answer,waited]=replies.slice(asking?1:0);return answer instanceof Error?failed(answer,!0):(reply=answer,{outcome:"ok",value:null,errorClass:null,redirect:null,
replicas:typeof waited=="number"?waited:null})};return{...await counter.increment({key,opId:"",wait,attempt}),reply}}async function countExternalRequest(counter,keyPrefix){let page=`{${keyPrefix}page}`,included=`${page}:hits`,hits=await sendCommand(counter,"hits",["GET","hits"]);
if(hits.outcome!=="ok")return hits;let ofLoad=Number(hits.reply??0),before=await sendCommand(counter,page,["GETSET",included,String(ofLoad)]);if(before.outcome!==
"ok")return before;let step=1+ofLoad-Number(before.reply??0),total=await sendCommand(counter,page,["INCRBY",page,String(step)]);return total.outcome==="ok"?{...total,
value:Number(total.reply)}:total}var defaultHearWithinMs=500,PubSubCounter=class{#counter;#options;#hearWithinMs;#subscriptions=new Map;#started=new Set;#waiting=new Map;constructor(counter,options,hearWithinMs=defaultHearWithinMs){
this.#counter=counter,this.#options=options,this.#hearWithinMs=hearWithinMs}async increment(increment){let{key,opId}=increment,result=await this.#counter.increment(
increment);if(result.outcome!=="ok"||result.node===null)return result;let subscription=this.#follow(key,result.node);this.#started.has(key)||await subscription.
opening,this.#started.add(key);let listening=subscription.connection,failed5=errorClass=>({...result,outcome:"indeterminate",value:null,errorClass}),{promise:heard,
resolve:resolve2}=Promise.withResolvers();this.#waiting.set(opId,resolve2);let timer;try{let published=await sendCommand(this.#counter,key,["PUBLISH",key,opId]);
return published.outcome!=="ok"?failed5(published.errorClass):(timer=setTimeout(afterSockets,this.#hearWithinMs,resolve2,!1),await heard?result:(listening?.close(),
failed5(notHeard)))}finally{clearTimeout(timer),this.#waiting.delete(opId)}}close(){for(let{opening}of this.#subscriptions.values())opening.then(one2=>one2?.close());
this.#counter.close()}#follow(channel,node){let old=this.#subscriptions.get(channel);if(old?.node===node)return old;old?.opening.then(connection=>connection?.close());
let forget=()=>(this.#subscriptions.get(channel)===subscription&&this.#subscriptions.delete(channel),null),opening=this.#subscribe(channel,node).then(connection=>(subscription.
connection=connection,connection.onClose(forget),connection),forget),subscription={node,opening,connection:null};return this.#subscriptions.set(channel,subscription),
subscription}async#subscribe(channel,node){let address2=parseAddress(node.slice(node.indexOf("@")+1)),connection=await openConnection({...this.#options,address:address2});
connection.onPush(reply=>{Array.isArray(reply)&&this.#waiting.get(String(reply[2]))?.(!0)});try{return await connection.send(["SUBSCRIBE",channel]),connection}catch(error2){
throw connection.close(),error2}}};var import_node_crypto4=require("node:crypto");var queueName="jobs";function queuePrefix(key){return hashTag(key)===null?`{${key}}`:key}function streamKey(key){return`${queuePrefix(key)}:${queueName}`}function streamEntries(reply){
return(reply??[]).map(([id,flat])=>{let fields2=new Map;for(let at=0;flat&&at<flat.length;at+=2)fields2.set(String(flat[at]),String(flat[at+1]));return{id:String(
id),fields:fields2}})}var consumersPerKey=2,blockMs=250,retryMs=50;function enqueue(counter,{key,opId,wait}){return sendCommand(counter,key,["XADD",streamKey(key),"*","op",opId],wait)}
var Consumers=class{#open;#clock;#instance=(0,import_node_crypto4.randomUUID)();#running=new Map;#first=0;#log=[];constructor(open,clock){this.#open=open,this.#clock=
clock}serve(keys){for(let[key,running]of this.#running)keys.includes(key)||(running.abort(),this.#running.delete(key));for(let key of keys){if(this.#running.has(
key))continue;let running=new AbortController;this.#running.set(key,running);for(let n=0;n<consumersPerKey;n++)this.#consume(key,`c${n}`,running.signal)}}report(after){
this.#first+=this.#log.splice(0,Math.max(0,after-this.#first)).length;let nowUs=this.#clock.nowUs(),jobs=this.#log.map(([id,atUs])=>[id,Math.round((nowUs-atUs)/
1e3)]);return{instance:this.#instance,first:this.#first,jobs}}async#consume(key,name,signal){let counter=this.#open(),stream=streamKey(key),send3=(...argv)=>sendCommand(
counter,key,argv),group=["GROUP",queueName,name,"COUNT","200","BLOCK",String(blockMs)],hasPending=!0,node=null;for(;!signal.aborted;){let read3=await send3("XRE\
ADGROUP",...group,"STREAMS",stream,hasPending?"0":">"),entries=streamEntries(read3.reply?.[0]?.[1]);for(let{fields:fields2}of entries){let opId=fields2.get("op");
opId!==void 0&&this.#log.push([opId,this.#clock.nowUs()])}let ids=entries.map(({id})=>id),last=ids.length>0?await send3("XACK",stream,queueName,...ids):read3;hasPending=
last.outcome!=="ok"||read3.node!==node||hasPending&&ids.length>0,node=read3.node,last.outcome!=="ok"&&(last.errorClass==="NOGROUP"&&await send3("XGROUP","CREATE",
stream,queueName,"0"),await this.#clock.sleep(retryMs))}counter.close()}};var findEveryMs=100,refreshMs=1e3,SentinelCounter=class{#finder;#options;#link=null;#finding=null;#foundUs=Number.NEGATIVE_INFINITY;#closing=new AbortController;constructor(finder,options){
this.#finder=finder,this.#options=options,this.#refresh().catch(()=>{})}async increment(increment){let node;try{node=await this.#acquire()}catch(error2){return this.#find(),
unsent(error2,[])}let{redirect:_,...attempt}=await attemptIncrement(node.connection,increment,!1);return(attempt.outcome==="indeterminate"||notTheMaster.has(attempt.
errorClass))&&(this.#link?.retire(node.connection),this.#find()),{...attempt,node:`${node.nodeId}@${node.connection.remoteAddress}`,redirects:[]}}close(){this.#closing.
abort(),this.#link?.close(),this.#link=null}async#refresh(){for(;;)await this.#find(),await this.#options.clock.sleep(refreshMs,this.#closing.signal)}async#acquire(){
if(this.#link===null&&await inBudget(this.#find()),this.#link!==null)return this.#link.acquire(sendBudgetMs);let reason=new Error("no Sentinel names a master");
throw new NotSentError(reason.message,{cause:Object.assign(reason,{code:"no-master"})})}#ageMs(){return(this.#options.clock.nowUs()-this.#foundUs)/1e3}#find(){return this.#finding===
null&&this.#ageMs()<findEveryMs?Promise.resolve():(this.#finding??=this.#follow().finally(()=>{this.#foundUs=this.#options.clock.nowUs(),this.#finding=null}),this.#finding)}async#follow(){
let found2=await this.#finder.find();found2===null||this.#closing.signal.aborted||sameAddress(found2,this.#link?.address)||(this.#link?.close(),this.#link=new NodeLink(
found2,this.#options))}};function sameAddress(a,b){return b!==void 0&&formatAddress(a)===formatAddress(b)}var marked=/^rkc:.*@([^@]+)$/;function masterNameOf(key){return marked.exec(key)?.[1]??null}var SentinelCounters=class{#of=new Map;#usual;#open;constructor(usual,open){this.#usual=usual,this.#open=open,this.#counterOf(usual)}increment(increment){return this.#counterOf(
masterNameOf(increment.key)??this.#usual).increment(increment)}close(){for(let counter of this.#of.values())counter.close()}#counterOf(name){let counter=this.#of.
get(name);return counter||(counter=this.#open(name),this.#of.set(name,counter)),counter}};var statusOf={ok:200,rejected:503,indeterminate:504},subscriberTimeouts={connectTimeoutMs:500,commandTimeoutMs:500};async function startHitCounter(env,host){let hasToken=tokenCheck(
env.RKC_TOKEN),keyPrefix=env.RKC_TOKEN?`rkc:${requiredText(env,"RKC_RUN_ID")}:`:null,page=oneOf(env,"RKC_PAGE",["public","token","none"]),isOwnKey=key=>key==="h\
its"?page!=="none":keyPrefix!==null&&key.startsWith(keyPrefix),redis=counterOf(env),counter=env.RKC_WORKLOAD==="pubsub"?new PubSubCounter(redis,{...loginsOf(env).
data,...subscriberTimeouts}):redis,replicas=integer(env,"WAIT_REPLICAS",0,{low:0,high:100}),timeoutMs8=integer(env,"WAIT_TIMEOUT_MS",100,{low:1,high:1e4}),wait=replicas>
0?{replicas,timeoutMs:timeoutMs8}:null,newOpId=opIds(),consumers=env.RKC_WORKLOAD==="queue"?new Consumers(()=>counterOf(env),systemClock):null,requireOwnKey=key=>{
if(checkKey(key),!isOwnKey(key))throw new ForbiddenError("the key does not belong to this run")},hit=async(key,givenOpId,response)=>{requireOwnKey(key);let write={
key,opId:givenOpId??newOpId(),wait},result=copied(await(consumers?enqueue(counter,write):counter.increment(write)),replicas);sendResult(response,result,consumers?
`queued
`:pageText2(result))},hitFromOutside=async(request4,response)=>{if(keyPrefix===null)return hit("hits",opIdOf(request4),response);let result=await countExternalRequest(
redis,keyPrefix);sendResult(response,result,pageText2(result))},service=await serveHttp((request4,response)=>{let[path,query]=splitUrl(request4.url??"/"),isGet=request4.
method==="GET";if(isGet&&path==="/healthz")return sendText(response,200,`ok
`);let key=query===""?null:new URLSearchParams(query).get("key");if(!hasToken(request4))return isGet&&path==="/"&&key===null&&page==="public"?hitFromOutside(request4,
response):sendUnauthorized(response);if(!isGet)return sendText(response,405,`only GET
`);if(consumers&&path==="/deliveries"){let parameters=new URLSearchParams(query),keys=parameters.getAll("key");return keys.forEach(requireOwnKey),consumers.serve(
keys),sendJson(response,consumers.report(Number(parameters.get("after"))||0))}return path!=="/"?sendText(response,404,`GET /, GET /?key=K or GET /healthz
`):hit(key??"hits",opIdOf(request4),response)},integer(env,"PORT",5e3,{low:0,high:65535}),host);return{port:service.port,stop:async(lameDuckMs2,graceMs2)=>{await service.
stop(lameDuckMs2,graceMs2),consumers?.serve([]),counter.close()}}}function pageText2({value}){return`I have been hit ${value} times since deployment.
`}function sendResult(response,result,done){let{outcome,errorClass,node}=result,body=outcome==="ok"?done:`${outcome}: ${errorClass}${node?` (${node})`:""}
`;sendText(response,statusOf[outcome],body,headersOf(result))}function splitUrl(url){let at=url.indexOf("?");return at<0?[url,""]:[url.slice(0,at),url.slice(at+
1)]}function counterOf(env){let mode=oneOf(env,"REDIS_MODE",["cluster","single","sentinel","auto"]),logins=loginsOf(env),options={...logins.data,mode:mode==="cl\
uster"?mode:"single",connectTimeoutMs:500,commandTimeoutMs:integer(env,"COMMAND_TIMEOUT_MS",700,{low:1,high:6e4}),clock:systemClock};if(mode==="sentinel"){let sentinels=addresses(
env,"REDIS_SENTINELS");return new SentinelCounters(env.REDIS_MASTER_NAME||null,name=>{let finder=new MasterFinder(name,sentinels,{...options,...logins.sentinel});
return new SentinelCounter(finder,options)})}let address2={host:requiredText(env,"REDIS_HOST"),port:integer(env,"REDIS_PORT",6379,{low:1,high:65535})};return mode===
"auto"?new DetectingCounter(address2,options):mode==="cluster"?new ClusterCounter(address2,options):new SingleCounter(address2,options)}function copied(result,replicas){
return result.outcome!=="ok"||(result.replicas??0)>=replicas?result:{...result,outcome:"indeterminate",value:null,errorClass:"not-copied"}}function headersOf(result){
let headers={"x-outcome":result.outcome};return result.errorClass!==null&&(headers["x-error"]=result.errorClass),result.node!==null&&result.outcome!=="rejected"&&
(headers["x-node"]=result.node),result.redirects.length>0&&(headers["x-redirects"]=result.redirects.join(", ")),result.replicas!==null&&(headers["x-wait"]=String(
result.replicas)),headers}function checkKey(key){if(Buffer.byteLength(key)>256)throw new UsageError("the key is over 256 bytes");ledgerKey(key)}function opIdOf(request4){
let opId=request4.headers["x-op-id"];if(opId===void 0)return null;if(typeof opId=="string"&&/^[\x21-\x7e]{1,16}$/.test(opId))return opId;throw new UsageError("x\
-op-id must be 1..16 visible ASCII characters without spaces")}function opIds(){let process2=(0,import_node_crypto5.randomBytes)(4).toString("hex"),n=0;return()=>`${process2}${(n++%
4294967296).toString(16).padStart(8,"0")}`}var import_node_crypto7=require("node:crypto");var actions=["fill","refill","churn","verify","remove"],maxBlocksPerRequest=64,blockName=/^rkc:[^:]+:data:/;function checkData(body){let given=fieldsOf2(body),action=actions.
find(name=>name===given.action);if(!action)throw new UsageError(`data: expected one of ${actions.join(", ")} as action`);let{address:address2,blocks}=given;if(typeof address2!=
"string")throw new UsageError("data: expected HOST:PORT as address");try{parseAddress(address2)}catch(cause){throw new UsageError(`data: address is not HOST:POR\
T: '${address2}'`,{cause})}if(!Array.isArray(blocks)||blocks.length>maxBlocksPerRequest)throw new UsageError(`data: expected a list of at most ${maxBlocksPerRequest}\
 blocks`);return{action,address:address2,seed:wholeNumber2(given.seed,"seed"),blocks:blocks.map(fieldsOf2).map(({name,number:number2})=>{if(typeof name=="string"&&
blockName.test(name))return{name,number:wholeNumber2(number2,"number")};throw new UsageError(`data: expected a block of a run (rkc:RUN:data:…), got ${JSON.stringify(
name)}`)}),replicas:wholeNumber2(given.replicas??0,"replicas"),removeOnStop:given.removeOnStop===!0,version:wholeNumber2(given.version??0,"version"),acknowledged:[
given.acknowledged??[]].flat().map(one2=>wholeNumber2(one2,"acknowledged"))}}function fieldsOf2(value){if(typeof value=="object"&&value!==null)return value;throw new UsageError(
`data: expected an object, got ${JSON.stringify(value)}`)}function wholeNumber2(value,name){if(typeof value=="number"&&Number.isSafeInteger(value)&&value>=0)return value;
throw new UsageError(`data: expected a whole number as ${name}, got ${JSON.stringify(value)}`)}function seededRandom(seed){let state=seed>>>0,next=()=>{state=state+1831565813>>>0;let t=Math.imul(state^state>>>15,state|1);return t=t+Math.imul(t^t>>>7,t|61)^
t,((t^t>>>14)>>>0)/4294967296},below=bound=>Math.floor(next()*bound);return{next,below,pick:items=>items[below(items.length)]??items[0],shuffle:items=>{let copy=[
...items];for(let i=copy.length-1;i>0;i--){let j=below(i+1),a=copy[i],b=copy[j];a===void 0||b===void 0||(copy[i]=b,copy[j]=a)}return copy}}}var keysPerBlock=128,bytesPerKey=1024,bytesPerBlock=keysPerBlock*bytesPerKey,stringsPerBlock=112,stringLength=980,itemLength=240,fields=["a","b","c","d"],collections=[
"hash","list","set","zset"],ttlSeconds=String(720*3600),poolBytes=768*1024,DataSet=class{seed;#pool;#poolBytes;constructor(seed){this.seed=seed;let random=seededRandom(
seed),words=new Uint32Array(poolBytes/4);for(let at=0;at<words.length;at++)words[at]=random.below(2**32);this.#pool=Buffer.from(words.buffer).toString("base64"),
this.#poolBytes=Buffer.from(this.#pool,"latin1")}writes(block){return keysOf(block).map((key,index)=>index<stringsPerBlock?this.#set(key,block,index,0):this.#add(
key,block,index))}encodedWrites(block){let keys=keysOf(block),rest=encodeCommands(keys.slice(stringsPerBlock).map((key,at2)=>this.#add(key,block,stringsPerBlock+
at2))),extraBytes=Buffer.byteLength(block.name)-block.name.length,maxSetBytes=stringLength+Buffer.byteLength(block.name)+80,bytes=Buffer.allocUnsafe(stringsPerBlock*
maxSetBytes+Buffer.byteLength(rest)),at=0,tail="";for(let[index,key]of keys.slice(0,stringsPerBlock).entries()){let head=`*${hasTtl(index)?5:3}\r
$3\r
SET\r
$${key.length+extraBytes}\r
${key}`;at+=bytes.write(`${tail}${head}\r
$${stringLength+2}\r
0:`,at);let from=this.#offset(block,index,0);at+=this.#poolBytes.copy(bytes,at,from,from+stringLength),tail=hasTtl(index)?`\r
$2\r
EX\r
$${ttlSeconds.length}\r
${ttlSeconds}\r
`:`\r
`}return bytes.subarray(0,at+bytes.write(tail+rest,at))}rewrites(block,version){return keysOf(block).slice(0,stringsPerBlock).map((key,index)=>[...this.#set(key,
block,index,version),"XX"])}reads(block){return keysOf(block).map((key,index)=>{if(index<stringsPerBlock)return["GET",key];switch(typeOf(index)){case"hash":return[
"HMGET",key,...fields];case"list":return["LRANGE",key,"0","-1"];case"set":return["SMEMBERS",key];default:return["ZRANGE",key,"0","-1"]}})}judge(block,index,reply){
if(reply===null)return"missing";if(index<stringsPerBlock){if(typeof reply!="string")return"changed";let version=Number.parseInt(reply,10);return version>=0&&reply===
this.#string(block,index,version)?version:"changed"}if(!Array.isArray(reply))return"changed";if(reply.every(item=>item===null))return"missing";let items=this.#items(
block,index);return items.every((item,at)=>typeOf(index)==="set"?reply.includes(item):reply[at]===item)&&reply.length===items.length?0:"changed"}#set(key,block,index,version){
let value=this.#string(block,index,version);return hasTtl(index)?["SET",key,value,"EX",ttlSeconds]:["SET",key,value]}#add(key,block,index){let items=this.#items(
block,index);switch(typeOf(index)){case"hash":return["HSET",key,...items.flatMap((item,at)=>[fields[at]??"",item])];case"list":return["RPUSH",key,...items];case"\
set":return["SADD",key,...items];default:return["ZADD",key,...items.flatMap((item,at)=>[String(at),item])]}}#string(block,index,version){let from=this.#offset(block,
index,version);return`${version}:${this.#pool.slice(from,from+stringLength)}`}#items(block,index){let from=this.#offset(block,index,0);return fields.map((_,at)=>this.#pool.
slice(from+at*itemLength,from+(at+1)*itemLength))}#offset({number:number2},index,version){return(Math.imul(number2*keysPerBlock+index,2654435761)+version*7919>>>
0)%(this.#pool.length-stringLength)}};function keysOf({name}){let keys=[];for(let index=0;index<keysPerBlock;index++)keys.push(`{${name}}:${index}`);return keys}
function typeOf(index){return collections[index%collections.length]??"hash"}function hasTtl(index){return index%4===0}var blocksInFlight=4,replicaWaitMs=500,DataWorker=class{#login;#toRemove=new Set;#dataSet=null;#stopped=!1;constructor(login2){this.#login=login2}async handle(request4){
if(this.#dataSet?.seed!==request4.seed&&(this.#dataSet=new DataSet(request4.seed)),request4.removeOnStop)for(let{name}of request4.blocks)this.#toRemove.add(name);
let dataSet=this.#dataSet;try{return await connected(request4.address,this.#login,connection=>this.#act(connection,dataSet,request4))}catch(error2){let{errorClass}=classify(
error2,!(error2 instanceof NotSentError));return{error:{class:errorClass,message:describeError(error2)}}}}async stop(masters){this.#stopped=!0;let names=[...this.#toRemove];
names.length!==0&&await Promise.allSettled(masters.map(address2=>connected(address2,this.#login,connection=>pipelined(names,name=>deleteKeys(connection,[keysOf(
{name})]).catch(()=>0)))))}async#act(connection,dataSet,request4){let{action,blocks,replicas=0,version=0,acknowledged=[]}=request4;if(action==="verify")return await connection.
pipeline([["READONLY"]]),{error:null,blocks:await pipelined(blocks,async block=>stateOf(dataSet,block,await connection.pipeline(dataSet.reads(block))))};let behind=[],
send3={fill:block=>connection.pipelineEncoded(dataSet.encodedWrites(block),keysPerBlock),refill:async block=>(await deleteKeys(connection,[keysOf(block)]),await connection.
pipeline(dataSet.writes(block))),churn:async block=>{let expected=acknowledged[blocks.indexOf(block)]??0;return await lostRewrite(connection,dataSet,block,expected)?
(behind.push(block.number),[]):await connection.pipeline(dataSet.rewrites(block,version))},remove:async block=>[await deleteKeys(connection,[keysOf(block)])]}[action],
applied2=!1;if(await pipelined(blocks,async block=>{if(this.#stopped)throw new NotSentError("the observer is stopping");for(let reply of await send3(block)){if(reply instanceof
Error)throw reply;applied2||=reply!==null}action==="remove"&&this.#toRemove.delete(block.name)}),action==="churn")return applied2||behind.length===blocks.length?
{error:null,behind}:{error:{class:"no-keys",message:"it has none of the keys"}};if(replicas===0)return{error:null,replicated:!0};let[confirmed]=await connection.
pipeline([["WAIT",`${replicas}`,`${replicaWaitMs}`]]);return{error:null,replicated:typeof confirmed=="number"&&confirmed>=replicas}}};async function lostRewrite(connection,dataSet,block,acknowledged){
if(acknowledged===0)return!1;let reads=dataSet.reads(block).slice(0,stringsPerBlock),[last=null]=await connection.pipeline(reads.slice(-1)),version=dataSet.judge(
block,stringsPerBlock-1,last);if(typeof version=="number")return version<acknowledged;let{versions}=stateOf(dataSet,block,await connection.pipeline(reads));return versions.
some(([found2])=>found2<acknowledged)}async function pipelined(items,map){let results=[],queue=items.entries();return await Promise.all(Array.from({length:blocksInFlight},
async()=>{for(let[index,item]of queue)results[index]=await map(item)})),results}function stateOf(dataSet,block,replies){let counts={missing:0,changed:0},versions=new Map;
for(let[index,reply]of replies.entries()){if(reply instanceof Error&&!reply.message.startsWith("WRONGTYPE"))throw reply;let state=dataSet.judge(block,index,reply);
typeof state=="string"?counts[state]++:index<stringsPerBlock&&versions.set(state,(versions.get(state)??0)+1)}return{...counts,versions:[...versions]}}var import_node_events2=require("node:events");var defaultWaitMs=2e3,AllowedAddresses=class{#hosts=new Set;#pods=new Map;#announced=new Set;#changes=new import_node_events2.EventEmitter().setMaxListeners(0);#waitMs;constructor(services,waitMs=defaultWaitMs){
for(let name of services)this.#hosts.add(name);this.#waitMs=waitMs}addPods(targets){for(let{pod,address:address2}of targets){let{host}=parseAddress(address2);this.#hosts.
add(host),this.#pods.set(pod,host).set(host,host)}this.#changes.emit("added")}addAnnounced(view){for(let address2 of announcedIn(view))this.#announced.add(keyOf(
address2));this.#changes.emit("added")}podHost(host){return this.#pods.get(host)??this.#pods.get(host.split(".")[0]??"")}isAnnounced(address2){return this.#announced.
has(keyOf(address2))}async require(...addresses2){let signal;for(let text2 of addresses2){let address2=parseAddress(text2);for(;!this.#hosts.has(address2.host)&&
!this.isAnnounced(address2);)signal??=AbortSignal.timeout(this.#waitMs),await(0,import_node_events2.once)(this.#changes,"added",{signal}).catch(()=>{throw new ForbiddenError(
`${text2} is not a pod or Service of this run, and none of its servers announces it`)})}}};function keyOf({host,port}){return`${host} ${port}`}function announcedIn({
server,sentinel}){let masters=sentinel?.masters??[],peers=[...server?.nodes??[],...(server?.slots??[]).flatMap(({nodes})=>nodes),...server?.replication.connectedReplicas??
[],...masters.flatMap(master=>[master,...master.replicas,...master.sentinels])],{masterHost=null,masterPort=null}=server?.replication??{};return[...peers.map(({
ip,port})=>({host:ip,port})),...masterHost===null||masterPort===null?[]:[{host:masterHost,port:masterPort}]]}function isMap(value){return typeof value=="object"&&value!==null&&!Array.isArray(value)}var ArmedUndos=class{#run;#armed=new Map;constructor(run){this.#run=run}replace(undos){for(let timer of this.#armed.values())clearTimeout(timer);this.#armed.clear();
for(let undo of undos){let due=()=>{this.#armed.delete(undo),this.#run(undo)};this.#armed.set(undo,setTimeout(due,undo.afterMs))}}async runAll(){let left=[...this.#armed.
keys()];this.replace([]),await Promise.all(left.map(undo=>this.#run(undo)))}};function checkUndos(body){let undos=isMap(body)?body.undos:void 0;if(Array.isArray(
undos)&&undos.every(isUndo))return{undos};throw new UsageError(`expected undos of address, argvs and afterMs, got ${JSON.stringify(body)}`)}function isUndo(value){
if(!isMap(value))return!1;let{address:address2,argvs,afterMs}=value,isCommand=argv=>Array.isArray(argv)&&argv.length>0&&argv.every(word=>typeof word=="string");
return typeof address2=="string"&&typeof afterMs=="number"&&Array.isArray(argvs)&&argvs.every(isCommand)}async function ask2(request4,argvs,logins){try{let options={...loginFor(request4,logins),address:parseAddress(request4.address)};return(await withConnection(options,
request4.timeoutMs,one2=>one2.pipeline(argvs))).map(toAskReply)}catch(error2){return argvs.map(()=>failed2(error2,!(error2 instanceof NotSentError)))}}function loginFor({
kind:kind2,auth,tls},logins){let login2=logins[kind2??"data"];return tls===!1?{password:null}:auth===!1?withoutPassword(login2):login2}function toAskReply(reply){
return reply instanceof Error?failed2(reply,!0):{ok:!0,reply:toJson(reply)}}function failed2(error2,sent){let{outcome,errorClass}=classify(error2,sent);return{ok:!1,
error:{class:errorClass,message:describeError(error2),outcome}}}function toJson(reply){return Array.isArray(reply)?reply.map(toJson):reply instanceof Error?{error:reply.
message}:typeof reply=="string"||typeof reply=="number"?reply:reply===null?null:String(reply)}var defaultCapacity={events:1e5,bytes:67108864},EventLog=class{#clock;#capacity;#lines=new Map;#readers=new Set;#beat;#lastSeq=0;#oldestSeq=1;#bytes=0;constructor(clock,capacity={}){
this.#clock=clock,this.#capacity={...defaultCapacity,...capacity},this.#beat=setInterval(()=>this.#sendBeat(),250)}get lastSeq(){return this.#lastSeq}append(body,atUs=this.#clock.
nowUs()){let event={seq:++this.#lastSeq,atUs,...body},line=toLine(event);this.#lines.set(event.seq,line),this.#bytes+=line.length;for(let reader of this.#readers)
this.#feed(reader);for(;this.#lines.size>this.#capacity.events||this.#bytes>this.#capacity.bytes;)this.#bytes-=this.#lines.get(this.#oldestSeq)?.length??0,this.#lines.
delete(this.#oldestSeq++)}stream(response,from){let reader={response,next:from,blocked:!1};response.writeHead(200,{"content-type":"application/x-ndjson","cache-\
control":"no-store"}),response.flushHeaders(),response.on("drain",()=>{reader.blocked=!1,this.#feed(reader)}),response.on("close",()=>this.#readers.delete(reader)),
this.#readers.add(reader),this.#feed(reader)}close(){clearInterval(this.#beat);for(let{response}of this.#readers)response.end();this.#readers.clear()}#feed(reader){
let oldest=this.#oldestSeq;if(reader.next<oldest&&!reader.blocked){let gap={from:reader.next,to:oldest-1};reader.next=oldest,this.#write(reader,toLine({kind:"ga\
p",atUs:this.#clock.nowUs(),...gap}))}for(;reader.next<=this.#lastSeq&&!reader.blocked;)this.#write(reader,this.#lines.get(reader.next++)??"")}#sendBeat(){let line=toLine(
{kind:"beat",atUs:this.#clock.nowUs()});for(let reader of this.#readers)reader.blocked||this.#write(reader,line)}#write(reader,line){reader.blocked=!reader.response.
write(line)}},toLine=line=>`${JSON.stringify(line)}
`;var import_node_tls3=require("node:tls");function greet({host,port},timeoutMs8){return new Promise(resolve2=>{let socket=(0,import_node_tls3.connect)({host,port,
rejectUnauthorized:!1}),end=(tls,detail,fingerprint)=>{clearTimeout(timer),socket.destroy(),resolve2({tls,detail,...fingerprint&&{fingerprint}})},timer=setTimeout(
()=>end(!1,"no answer"),timeoutMs8);socket.on("secureConnect",()=>end(!0,socket.getProtocol()??"TLS",socket.getPeerX509Certificate()?.fingerprint256)),socket.on(
"error",error2=>{let detail=error2.code??error2.message;end(/ALERT/.test(detail),detail)}),socket.on("close",()=>end(!1,"closed"))})}var clientNames=["ioredis","node-redis","redis-py","go-redis","lettuce","jedis"];var needsLogin=/ (?:user=(?!default(?:\s|$))\S|(?:lib-)?name=\S|db=[1-9]|resp=3|flags=\S*[bPx])/,beforeLogin=["NULL","auth","hello"];function loggedInClients(list3,info){
let rejected2=/^errorstat_NOAUTH:/m.test(info)?[...info.matchAll(/^cmdstat_([^:]+):.*rejected_calls=[1-9]/gm)].map(([,name])=>name):[],doubtful=new Set([...beforeLogin,
...rejected2]);return list3.split(`
`).filter(line=>needsLogin.test(line)||!doubtful.has(/ cmd=(\S+)/.exec(line)?.[1]??"NULL")).join(`
`)}var maxListedClients=5e3;async function listConnections(request4,logins){let[info]=await ask2(request4,[["INFO","all"]],logins);if(!info?.ok)return failed3("INF\
O",info);let clients=Number(/^connected_clients:(\d+)/m.exec(String(info.reply))?.[1]);if(Number.isNaN(clients))return{failure:"does not count its clients",lasting:!0};
if(clients>maxListedClients)return{failure:`has ${clients} clients, and more than ${maxListedClients} are not listed`,lasting:!1};let[list3]=await ask2(request4,
[["CLIENT","LIST"]],logins);if(!list3?.ok)return failed3("CLIENT LIST",list3);let libraries=librariesByAddress(String(list3.reply)),addresses2=countByAddress(String(
list3.reply)),loggedIn=countByAddress(loggedInClients(String(list3.reply),String(info.reply))),unconfirmed=Object.keys(addresses2).filter(ip=>!loggedIn[ip]);return{
addresses:addresses2,...unconfirmed.length>0&&{unconfirmed},...Object.keys(libraries).length>0&&{libraries}}}function failed3(command2,reply){let errorClass=reply&&
!reply.ok?reply.error.class:"no reply",lasting=errorClass==="NOPERM"||errorClass==="ERR";return{failure:`${lasting?"refused":"did not answer"} ${command2} (${errorClass}\
)`,lasting}}function countByAddress(list3){let counts=new Map;for(let line of list3.split(`
`)){let host=/(?:^| )addr=(\S+):\d+(?: |$)/.exec(line)?.[1];if(host===void 0||/ flags=\S*[SMU]/.test(line))continue;let ip=host.replace(/^\[|\]$/g,"").replace(/^::ffff:(?=\d+\.)/i,
"");counts.set(ip,(counts.get(ip)??0)+1)}return Object.fromEntries(counts)}function librariesByAddress(list3){let byLibrary=Map.groupBy(list3.split(`
`),line=>/ lib-name=([^\s(]+)/.exec(line)?.[1]?.toLowerCase()),libraries=new Map;for(let name of clientNames)for(let ip of Object.keys(countByAddress(byLibrary.
get(name)?.join(`
`)??"")))libraries.set(ip,[...libraries.get(ip)??[],name]);return Object.fromEntries(libraries)}var named=/^(?:(HGET|ZSCORE) (\S+) (.+)|(LLEN|SCARD|ZCARD|HLEN|XLEN) (.+))$/s,selected=/^SELECT (\d+) (.+)$/s,inDatabase="redis.call('SELECT', ARGV[1]) return r\
edis.call(ARGV[2], KEYS[1], unpack(ARGV, 3))";function wordsOf(counter){let name=selected.exec(counter)?.[2]??counter;return named.exec(name)?.slice(1).filter(word=>word!==
void 0)??["GET",name]}function onKey(counter,command2,...rest){let database=selected.exec(counter)?.[1],key=keyOfCounter(counter);return database===void 0?[command2,
key,...rest]:["EVAL",inDatabase,"1",key,database,command2,...rest]}function readCommand(counter){let[command2="",,...field2]=wordsOf(counter);return onKey(counter,
command2,...field2)}function keyOfCounter(counter){return wordsOf(counter)[1]??counter}var maxHops=5;async function naiveRead(request4,logins){let auth=request4.auth!==!1,data=auth?logins.data:withoutPassword(logins.data),sentinel=auth?logins.sentinel:
withoutPassword(logins.sentinel);return request4.sentinel===void 0?readByRedirects(request4,data):readByName(request4,request4.sentinel,data,sentinel)}async function readByRedirects(request4,login2){
let hops=[],address2=request4.seed,asking=!1;for(;;){hops.push(address2);let answer=await askAt(address2,request4,login2,[...asking?[["ASKING"]]:[],readCommand(
request4.key),["CLUSTER","MYID"],["INFO","server"]]),[value,myId,info]=asking?answer.replies.slice(1):answer.replies,redirect=parseRedirect(value);if(redirect&&
hops.length<=maxHops){let host=redirect.address.host||parseAddress(address2).host;address2=formatAddress({host,port:redirect.address.port}),asking=redirect.kind===
"ASK";continue}return redirect?failed4(hops,value,`more than ${maxHops} redirects`):value instanceof Error?failed4(hops,value):found(hops,value,`${ownerId(myId,
info)}@${address2}`)}}async function readByName(request4,name,login2,sentinelLogin){let hops=[request4.seed],command2=masterQuestion(name),named2=await askAt(request4.
seed,request4,sentinelLogin,[command2]),[reply]=named2.replies;if(reply instanceof Error)return failed4(hops,reply);let master=masterAddressOrNull(reply);if(master===
null)return refused(hops,"no-such-master",`knows no master '${name}': ${JSON.stringify(reply)}`);let address2=formatAddress(master);hops.push(address2);let answer=await askAt(
address2,request4,login2,[["ROLE"],readCommand(request4.key),["INFO","server"]]),[role,value,info]=answer.replies;for(let each of[role,value])if(each instanceof
Error)return failed4(hops,each);let word=Array.isArray(role)?String(role[0]):String(role);return word!=="master"?refused(hops,"not-master",`says that it is a ${word}`):
found(hops,value,`${ownerId(null,info)}@${answer.remoteAddress}`)}function masterAddressOrNull(reply){try{return masterAddress(reply)}catch{return null}}async function askAt(address2,{
timeoutMs:timeoutMs8=2e3},login2,commands){try{let options={...login2,address:parseAddress(address2)};return await withConnection(options,timeoutMs8,async connection=>({
remoteAddress:connection.remoteAddress,replies:await connection.pipeline(commands)}))}catch(error2){return{replies:[error2 instanceof Error?error2:new Error(String(
error2))],remoteAddress:address2}}}function found(hops,value,owner){return{value:value===null?null:String(value),owner,hops,error:null}}function failed4(hops,error2,message){
let{errorClass}=classify(error2,!(error2 instanceof NotSentError));return refused(hops,errorClass,message??describeError(error2))}function refused(hops,errorClass,message){
return{value:null,owner:null,hops,error:{class:errorClass,message}}}function ownerId(myId,info){if(typeof myId=="string")return myId;try{return serverInfo(parseInfo(
String(info))).runId}catch{return""}}var import_node_fs2=require("node:fs");function openRunQueue(){let before=read2(),beforeMs=performance.now();return()=>{let now=read2(),nowMs=performance.now(),
waitedMs=now===null||before===null?null:(now-before)/1e6,spentMs=nowMs-beforeMs;return before=now,beforeMs=nowMs,waitedMs===null||spentMs<=0?null:Math.min(1,Math.
max(0,Math.round(waitedMs/spentMs*1e3)/1e3))}}function read2(){try{let[onCpu,waiting]=(0,import_node_fs2.readFileSync)("/proc/self/schedstat","utf8").trim().split(
" ").map(Number);return Number.isFinite(waiting)&&(onCpu??0)>0?waiting??null:null}catch{return null}}var routeTimeoutMs=1e3;var import_node_crypto6=require("node:crypto");var firstPort=32769,portCount=14116,maxTries=10,turn=(0,import_node_crypto6.randomInt)(portCount);async function openFromNextPort(options){for(let tries2=1;;tries2++){
turn=(turn+1)%portCount;try{return await openConnection({...options,localPort:firstPort+2*turn})}catch(error2){let{errorClass}=classify(error2,!1);if(!(errorClass===
"EADDRINUSE"||errorClass==="EADDRNOTAVAIL")||tries2===maxTries)throw error2}}}var keptCommandTimeoutMs=12e4,connectionsAfterFailure=3;function pathOf(request4,around){return request4.route?new RoutePath(request4,request4.route,around):plainPath(
request4,around)}function connect3(address2,login2,isKept,signal){return openFromNextPort({...login2,address:address2,connectTimeoutMs:routeTimeoutMs,commandTimeoutMs:isKept?
keptCommandTimeoutMs:routeTimeoutMs,signal})}function plainPath({address:address2,key,stays},{logins}){let open=async signal=>{let connection=await connect3(parseAddress(
address2),logins.data,stays,signal);try{let{runId}=serverInfo(parseInfo(String(await connection.send(["INFO","server"]))));return{connection,server:runId,send:()=>connection.
send(["INCR",key])}}catch(error2){throw connection.close(),new NotSentError("nobody says who it is",{cause:error2})}};return{findsMaster:!1,ways:(_,signal)=>Promise.
resolve([()=>open(signal)])}}var RoutePath=class{findsMaster;#request;#route;#around;#preferred=null;#turn=0;#asksRole=!0;#usesOwnLogin=!1;constructor(request4,route2,around){
this.#request=request4,this.#route=route2,this.#around=around,this.findsMaster=route2.isCluster||route2.sentinel!==null||route2.seeds.length>1}async ways(hasFailed,signal){
return(await this.#starts(hasFailed)).map(start=>async()=>{let connection=await this.#noteDenial(this.#open(start.seed,start.host,signal));return{connection,server:null,
send:async()=>{await this.#noteDenial(this.#send(connection),connection),this.#preferred=start}}})}async#starts(hasFailed){let hostsOf=async seed=>(await this.#around.
resolve(seed.pod?`${seed.pod}.${seed.host}`:seed.host)).toSorted().map(host=>({seed,host})),last=hasFailed?null:this.#preferred;if(last&&(await hostsOf(last.seed)).
some(({host})=>host===last.host))return[last];let all=(await Promise.all(this.#route.seeds.map(hostsOf))).flat();if(all.length===0)throw failure("ENOTFOUND");let length=this.#request.
stays?1:connectionsAfterFailure;return Array.from({length}).flatMap(()=>all[this.#turn++%all.length]??[])}async#noteDenial(step,connection){try{return await step}catch(error2){
throw!this.#preferred&&isReplyError(error2)&&isUnavailable(error2.message)&&(this.#usesOwnLogin=!0,connection?.close()),error2}}#login(kind2,words,hasTls){let own=this.#around.
logins[kind2],tls=hasTls&&own.tls||null;return words===null||this.#usesOwnLogin?{...own,tls}:{username:words.at(-2)??null,password:words.at(-1)??null,tls}}async#open({
port},host,signal){let{login:login2,sentinel,isCluster,tls,database}=this.#route,{allowed}=this.#around,seed={host,port},named2=sentinel||isCluster?await this.#askForMaster(
seed,signal):null,podHost=named2&&allowed.podHost(named2.host);if(named2&&!podHost&&!allowed.isAnnounced(named2))throw failure("unknown-master");let words=named2&&
!podHost?null:login2,connection=await connect3(named2?{...named2,host:podHost??named2.host}:seed,this.#login("data",words,tls||sentinel!==null),this.#request.stays,
signal);try{for(let command2 of loginCommands([],database))await connection.send(command2);return connection}catch(error2){throw connection.close(),error2}}async#askForMaster(seed,signal){
let{login:login2,sentinel,tls}=this.#route,given=sentinel?this.#login("sentinel",sentinel.login,tls):this.#login("data",login2,tls),question=sentinel?masterQuestion(
sentinel.master):["CLUSTER","SLOTS"],connection=await connect3(seed,given,!1,signal),[reply]=await connection.pipeline([question]).finally(()=>connection.close());
if(!sentinel&&isReplyError(reply)&&!reply.message.startsWith("NOPERM"))return null;if(reply instanceof Error)throw reply;let master=sentinel?masterAddress(reply):
ownerIn(reply,this.#request.key);if(!master)throw failure("no-master");return master.host===""?null:master}async#send(connection){let{writes}=this.#route;if(writes&&
this.#asksRole){let[reply]=await connection.pipeline([roleQuestion]),role=roleInHello(reply);if(role==="replica")throw replyError("READONLY");if(role===null&&!this.#preferred&&
(this.#asksRole=!1),reply instanceof Error&&!isReplyError(reply))throw reply}await connection.send(testCommand(this.#request.key,writes))}};function ownerIn(slots,key){
let slot=keySlot(key),owner=parseClusterSlots(slots).find(({from,to})=>from<=slot&&slot<=to)?.nodes[0];return owner&&{host:owner.ip,port:owner.port}}function failure(code){
return new NotSentError(code,{cause:Object.assign(new Error(code),{code})})}var import_promises4=require("node:dns/promises"),import_promises5=require("node:fs/promises"),import_node_net2=require("node:net"),timeoutMs3=300,sharedMs=100;
function namespaceResolver(){let resolver=new import_promises4.Resolver({timeout:timeoutMs3,tries:1}),known=new Map,shared=new Map,domain,ask3=async name=>{try{
if(domain??=/^search\s+(\S+)/m.exec(await(0,import_promises5.readFile)("/etc/resolv.conf","utf8"))?.[1],!domain?.includes(".svc."))return[];let whole=`${name}.${domain}`,
found2=await resolver.resolve4(whole).catch(error2=>{if(error2.code!==import_promises4.NODATA)throw error2;return resolver.resolve6(whole)});known.set(name,found2)}catch(error2){
let{code}=error2;(code===import_promises4.NOTFOUND||code===import_promises4.NODATA)&&known.delete(name)}finally{setTimeout(()=>shared.delete(name),sharedMs).unref()}
return known.get(name)??[]};return name=>{if((0,import_node_net2.isIP)(name))return Promise.resolve([name]);let answer=shared.get(name)??ask3(name);return shared.
set(name,answer),answer}}var everyMs=100,timeoutMs4=1e3,redirectMs=1e3,Probe=class{#options;#timer;#link=null;#moved=null;#inFlight=!1;#ok=null;#lastOkUs=null;#stopped=!1;constructor(options){
this.#options=options,this.#timer=setInterval(()=>this.#tick(),everyMs),this.#tick()}get key(){return this.#options.key}stop(){this.#stopped=!0,clearInterval(this.#timer),
this.#link?.link.close()}#tick(){this.#inFlight||(this.#inFlight=!0,this.#attempt().finally(()=>{this.#inFlight=!1}))}async#attempt(){let owner=this.#owner();if(!owner)
return this.#done("no-owner",null);let node=null,link=this.#linkTo(owner);try{node=await link.acquire(timeoutMs4),await node.connection.send(["INCR",this.#options.
key]),this.#done(null,`${node.nodeId}@${node.connection.remoteAddress}`)}catch(error2){let{outcome,errorClass}=classify(error2,!(error2 instanceof NotSentError));
node&&outcome==="indeterminate"&&link.retire(node.connection),this.#learn(error2,owner),this.#done(errorClass,null)}}#owner(){return this.#moved&&this.#options.
clock.nowUs()<this.#moved.untilUs?this.#moved.owner:this.#options.owner()}#learn(error2,asked){let redirect=parseRedirect(error2);if(this.#moved=null,redirect?.
kind!=="MOVED")return;let host=redirect.address.host||parseAddress(asked.address).host,owner=this.#options.known(formatAddress({host,port:redirect.address.port}));
owner&&(this.#moved={owner,untilUs:this.#options.clock.nowUs()+redirectMs*1e3})}#linkTo(owner){let{address:address2,mode}=owner;if(this.#link?.owner.address!==address2||
this.#link.owner.mode!==mode){this.#link?.link.close();let{login:login2,clock}=this.#options,link=new NodeLink(parseAddress(address2),{...login2,mode,clock,connectTimeoutMs:timeoutMs4,
commandTimeoutMs:timeoutMs4});this.#link={owner,link}}return this.#link.link}#done(error2,node){if(this.#stopped)return;let{key,slot,clock}=this.#options,atUs=clock.
nowUs(),ok=error2===null,lastOkUs=this.#lastOkUs;ok&&(this.#lastOkUs=atUs),ok!==this.#ok&&(this.#ok=ok,this.#options.onTransition({kind:"probe",key,slot,ok,node,
error:error2,lastOkUs},atUs))}};function singleOwner(views,name){let named2=namedMaster(views,name),known=named2&&views.filter(view=>isAt(view,named2)),owner=known?.findLast(({status})=>status===
"ok")??known?.at(-1);if(owner)return owner.address;let best=null,most=named2?1:0;for(let{status,server,address:address2}of views){if(status!=="ok"||server?.replication.
role!=="master")continue;let replicas=server.replication.connectedReplicas.length;replicas<most||(most=replicas,best=address2)}return best}function namedMaster(views,name){
let masters=views.flatMap(({status,sentinel})=>status==="ok"?sentinel?.masters??[]:[]),names=new Set(masters.map(master=>master.name)),[only]=names,wanted=name??
(names.size===1?only:void 0),votes=new Map;for(let master of masters){if(master.name!==wanted)continue;let address2=`${master.ip}:${master.port}`,vote=votes.get(
address2)??{named:master,count:0},newer=master.configEpoch>vote.named.configEpoch?master:vote.named;votes.set(address2,{named:newer,count:vote.count+1})}let[winner]=[
...votes.values()].sort((a,b)=>b.count-a.count||b.named.configEpoch-a.named.configEpoch);return winner?.named??null}function isAt(view,{ip,port}){if(view.kind===
"sentinel")return!1;let{host,port:realPort}=parseAddress(view.address);return realPort!==port?!1:host===ip||view.pod===ip.split(".")[0]}function slotOwner(views,slot,master=null){let owner=null,highest=Number.NEGATIVE_INFINITY,isCluster=!1;for(let{status,server,address:address2}of views){if(status!==
"ok"||!server?.clusterEnabled||(isCluster=!0,server.replication.role!=="master"))continue;let self=server.nodes.find(node=>node.flags.includes("myself"));!self?.
flags.includes("master")||!self.slots.some(range=>coversSlot(range,slot))||self.epoch<=highest||(highest=self.epoch,owner={address:address2,mode:"cluster"})}if(isCluster)
return owner;let single=singleOwner(views,master);return single===null?null:{address:single,mode:"single"}}var plainEveryMs=200,shareAfterFailure=.4,tellEveryMs=1e3,SteadyClient=class{#options;#stop=new AbortController;#kept=null;#told=null;constructor(options){this.#options=
options,this.#run()}stop(){this.#tell(),this.#stop.abort(),this.#kept?.connection.close()}async#run(){let{clock,request:request4}=this.#options,{signal}=this.#stop,
hasFailed=!1;for(;!signal.aborted;){let startUs=clock.nowUs(),waiting=request4.route&&request4.stays?setInterval(()=>this.#take({server:null,error:"timeout"}),tellEveryMs):
null,answer=await this.#try(hasFailed);waiting?.close(),this.#take(answer),hasFailed=answer.error!==null;let share=hasFailed?shareAfterFailure:1,leftMs=(request4.
route?share*request4.route.everyMs:plainEveryMs)-(clock.nowUs()-startUs)/1e3;await clock.sleep(Math.max(1,leftMs),signal).catch(()=>{})}}async#try(hasFailed){let{
path,request:request4}=this.#options,{signal}=this.#stop,server=null,attempt=async open=>{let opened=await open();request4.stays&&!signal.aborted&&(this.#kept=opened),
server=opened.server;try{await opened.send()}finally{this.#kept!==opened&&opened.connection.close()}};try{let kept=this.#kept;return kept?.connection.isReady?await attempt(
()=>Promise.resolve(kept)):await Promise.any((await path.ways(hasFailed,signal)).map(attempt)),{server,error:null}}catch(thrown){let error2=thrown instanceof AggregateError?
thrown.errors[0]:thrown,{outcome,errorClass}=classify(error2,!(error2 instanceof NotSentError)),isRefused=outcome==="rejected"&&!(error2 instanceof NotSentError),
looksAgain=path.findsMaster&&errorClass!=="NOREPLICAS";return(!isRefused||looksAgain)&&this.#kept?.connection.close(),{server:isRefused?server:null,error:errorClass}}}#take({
server,error:error2}){if(this.#stop.signal.aborted)return;let{clock,request:request4}=this.#options,nowUs=clock.nowUs(),wasSilent=request4.route&&nowUs-(this.#told?.
lastUs??nowUs)>2e3*tellEveryMs;(this.#told?.server!==server||this.#told.error!==error2||wasSilent)&&(this.#tell(),this.#told={server,error:error2,firstUs:nowUs,
lastUs:nowUs,count:0}),this.#told.count++,this.#told.lastUs=nowUs,nowUs-this.#told.firstUs>=1e3*tellEveryMs&&this.#tell()}#tell(){if(this.#told===null)return;let{
server,error:error2,count,firstUs,lastUs}=this.#told;this.#told=null;let{address:address2,key,stays,route:route2}=this.#options.request,who={address:address2,key,
stays,...route2&&{route:route2.id}},answers={server,error:error2,count,forUs:lastUs-firstUs};this.#options.onAnswers({kind:"client",...who,...answers},lastUs)}};var maxRounds=3;async function examineSentinel(connection){let[infoText,myId]=await connection.pipeline([["INFO","server"],["SENTINEL","MYID"]]);if(infoText instanceof
Error)throw infoText;if(myId instanceof Error&&!isReplyError(myId))throw myId;let{version,mode}=serverInfo(parseInfo(String(infoText)));if(mode!=="sentinel")throw new InfrastructureError(
`expected a Sentinel, got a data server ${version} (${mode})`);let identity={version,myId:typeof myId=="string"?myId:null},names=[];return{async ask(){for(let round=1;;round++){
let replies=await connection.pipeline(sentinelCommands(names)),[masters]=replies;if(masters instanceof Error)return replies;let found2=masterNames(masters);if(found2.
join("\0")===names.join("\0"))return replies;if(round===maxRounds)throw new InfrastructureError(`SENTINEL MASTERS named other masters each time in ${maxRounds} \
looks: ${found2.join(", ")}`);names=found2}},digest:sentinelDigest,read:replies=>({server:null,sentinel:readSentinel(identity,names,replies)}),offset:()=>null}}
function sentinelCommands(names){return[["SENTINEL","MASTERS"],["INFO","sentinel"],...names.flatMap(name=>[["SENTINEL","REPLICAS",name],["SENTINEL","SENTINELS",
name]])]}function sentinelDigest(replies){let[masters,info,...lists]=replies;if(info instanceof Error)return null;let texts=[stableText(masters,"masters"),isTilted(
info)?"tilt":"",...lists.map((reply,index)=>stableText(reply,index%2===0?"replicas":"sentinels"))];return texts.includes(null)?null:texts.join(`\0
`)}function readSentinel(identity,names,replies){for(let reply of replies)if(reply instanceof Error)throw reply;let[masters,info,...lists]=replies,view={...identity,
masters:parseSentinelMasters(masters,name=>{let at=2*names.indexOf(name);return{replicas:lists[at],sentinels:lists[at+1]}})};return isTilted(info)?{...view,tilt:!0}:
view}function isTilted(info){return/^sentinel_tilt:1\r?$/m.test(String(info))}function parseClusterInfo(text2){let state=/^cluster_state:(\S+)/m.exec(text2)?.[1],epoch=/^cluster_current_epoch:(\S+)/m.exec(text2)?.[1]??"nothing";if(state===
void 0)throw new InfrastructureError("CLUSTER INFO: cluster_state is missing");if(/^\d+$/.test(epoch))return{state,currentEpoch:Number(epoch)};throw new InfrastructureError(
`CLUSTER INFO: expected a number as cluster_current_epoch, got ${epoch}`)}function parseClusterNodes(text2){return numberedLines(text2).map(({line,number:number2})=>parseLine(line,number2,"CLUSTER NODES"))}function numberedLines(text2){return text2.split(/\r?\n/).map((line,index)=>({line:line.trim(),number:index+1})).filter(({line})=>line!=="")}function parseLine(line,number2,source){
let fail=what=>{throw new InfrastructureError(`${source} line ${number2}: ${what} in '${line}'`)},[id,endpoint,flagText,master,ping,pong,epoch,link,...slots]=line.
split(/\s+/);if(!id||!/^[0-9a-f]{40}$/.test(id))return fail("expected a node id of 40 hex digits");if(endpoint===void 0||!flagText)return fail("expected an addr\
ess and flags");if(!master||!/^(-|[0-9a-f]{40})$/.test(master))return fail("expected a master id or -");if(!isCount(ping)||!isCount(pong))return fail("expected \
the ping and pong times");if(!isCount(epoch))return fail("expected a config epoch");if(link!=="connected"&&link!=="disconnected")return fail("expected the link \
state");let wrongSlot=slots.find(slot=>!isSlotField(slot));return wrongSlot!==void 0?fail(`'${wrongSlot}' is not a slot or a slot range`):{id,...parseEndpoint(endpoint)??
fail("expected IP:PORT@BUSPORT"),flags:flagText.split(",").filter(flag2=>flag2!=="noflags"),masterId:master==="-"?null:master,epoch:Number(epoch),linkState:link,
slots}}function parseEndpoint(text2){let[address2=""]=text2.split(","),at=address2.lastIndexOf("@"),bus=at<0?null:address2.slice(at+1);if(bus!==null&&!/^\d{1,5}$/.
test(bus))return null;try{let{host,port}=parseAddress(at<0?address2:address2.slice(0,at));return{ip:host,port,busPort:bus===null?port+1e4:Number(bus)}}catch{return null}}
var isCount=text2=>text2!==void 0&&/^\d+$/.test(text2);function isSlotField(text2){let match=/^(\d{1,5})(?:-(\d{1,5}))?$|^\[(\d{1,5})-[<>]-[0-9a-f]{40}\]$/.exec(
text2);if(!match)return!1;let from=Number(match[1]??match[3]),to=Number(match[2]??from);return from<=to&&to<16384}var gotSentinel="expected a data server, got a Sentinel";async function examineDataServer(connection){let identity=serverInfo(parseInfo(String(await connection.
send(["INFO","server"]))));if(identity.mode==="sentinel")throw new InfrastructureError(`${gotSentinel} ${identity.version}`);let commands=lookCommands(identity);
return{ask:()=>connection.pipeline(commands),digest:lookDigest,read:replies=>({server:readLook(identity,replies)}),offset:lookOffset}}function lookCommands(identity){
let always=[["PING"],["INFO","replication"]];return identity.mode!=="cluster"?always:[...always,["CLUSTER","MYID"],["CLUSTER","NODES"],["CLUSTER","SLOTS"],["CLU\
STER","INFO"]]}var volatile=/(?<=\b(?:master_repl_offset|slave_repl_offset|slave_read_repl_offset|second_repl_offset|offset|lag|repl_backlog_first_byte_offset|repl_backlog_histlen|master_last_io_seconds_ago|cluster_stats_messages_\w+)[:=])-?\d+/g,
pingPong=/ \d+ \d+(?= \d+ (?:connected|disconnected)\b)/g;function lookDigest(replies){let[ping,info,myId,nodes,slots,cluster]=replies;for(let reply of replies.
slice(1))if(reply instanceof Error)return null;return[String(ping),String(info).replace(volatile,""),String(myId),String(nodes).replace(pingPong,""),JSON.stringify(
slots),String(cluster).replace(volatile,"")].join("\0")}function lookOffset(replies){let info=parseInfo(String(replies[1])),offset=replicationOffset(info);if(offset===
null)return null;let replicationId=info.get("replication")?.get("master_replid");return{role:replicationInfo(info).role,offset,...replicationId&&{replicationId}}}
function readLook(identity,replies){let[ping,...others]=replies;if(isReplyError(ping)&&ping.message.startsWith("LOADING"))throw ping;for(let reply of others)if(reply instanceof
Error)throw reply;let[replicationText,myId,nodesText,slots,clusterText]=others,info=parseInfo(String(replicationText)),base={version:identity.version,runId:identity.
runId},replication=replicationInfo(info);if(identity.mode!=="cluster")return{...base,clusterEnabled:!1,myId:null,nodes:[],slots:[],clusterState:null,currentEpoch:null,
replication};let cluster=parseClusterInfo(String(clusterText));return{...base,clusterEnabled:!0,myId:String(myId),nodes:parseClusterNodes(String(nodesText)).sort(
(a,b)=>compare2(a.id,b.id)),slots:parseClusterSlots(slots).sort((a,b)=>a.from-b.from),clusterState:cluster.state,currentEpoch:cluster.currentEpoch,replication}}
var compare2=(a,b)=>a<b?-1:a>b?1:0;var nothing={server:null},patienceMs=2e3,lateMs=500,TargetWatch=class{target;view=null;#options;#on;#polledUs=null;#stop=new AbortController;#connection=null;#examination=null;#newest=null;#digest=null;#told="";constructor(target,options,on){
this.target=target,this.#options=options,this.#on=on,this.#run()}stop(){this.#stop.abort(),this.#drop()}tellOffset(){let newest=this.#newest;if(newest===null)return;
this.#newest=null;let offset=newest.examination.offset(newest.replies);offset!==null&&this.#on.offset(offset,newest.atUs)}takePolledUs(){let polledUs=this.#polledUs;
return this.#polledUs=null,polledUs}async#run(){let{clock,pollMs}=this.#options,endedUs=clock.nowUs();for(;!this.#stop.signal.aborted;){let startUs=clock.nowUs();
await this.#look(),this.#polledUs=clock.nowUs();let apartMs=(this.#polledUs-endedUs)/1e3;endedUs=this.#polledUs,apartMs>pollMs+lateMs&&!this.#stop.signal.aborted&&
this.#on.late();let leftMs=pollMs-(clock.nowUs()-startUs)/1e3;await clock.sleep(Math.max(1,leftMs),this.#stop.signal).catch(()=>{})}}async#look(){try{let connection=await this.#connect();
this.#examination??=await(this.target.kind==="sentinel"?examineSentinel(connection):examineDataServer(connection));let examination=this.#examination,atUs=this.#options.
clock.nowUs(),replies=await examination.ask(),digest=examination.digest(replies),seen=digest===null||digest!==this.#digest?examination.read(replies):null;if(this.#newest=
{examination,replies,atUs},seen===null)return;this.#tell("ok",null,seen),this.#digest=digest}catch(error2){this.#failed(error2)}}async#connect(){if(this.#connection?.
isReady)return this.#connection;this.#drop();let connection=await openConnection({...this.#options.logins[this.target.kind??"data"],address:parseAddress(this.target.
address),connectTimeoutMs:patienceMs,commandTimeoutMs:patienceMs,signal:this.#stop.signal});return this.#connection=connection,connection.onClose(error2=>{if(this.#connection!==
connection)return;let said=serversWord(error2);this.#tell(said?"refused":"unreachable",said?.message??"closed",nothing)}),connection}#failed(error2){let said=serversWord(
error2),{errorClass}=classify(error2,!(error2 instanceof NotSentError));errorClass==="LOADING"&&said!==null?this.#tell("loading",said.message,nothing):said!==null?
(this.#drop(),this.#tell("refused",said.message,nothing)):error2 instanceof InfrastructureError?this.#tell("unreadable",describeError(error2),nothing):(this.#drop(),
this.#tell("unreachable",errorClass,nothing))}#drop(){let connection=this.#connection;this.#connection=null,this.#examination=null,connection?.close()}#tell(status,error2,seen){
if(this.#digest=null,this.#stop.signal.aborted)return;let view={...this.target,status,error:error2,...seen},text2=JSON.stringify(view);text2!==this.#told&&(this.#told=
text2,this.view=view,this.tellOffset(),this.#on.view(view,this.#options.clock.nowUs()))}};var tellEveryMs2=1e3,ObservedServers=class{#options;#log;#allowed;#watches=new Map;#probes=new Map;#clients=new Map;#resolve=namespaceResolver();#turns=new Map;#owners=new Map;#telling;#runDelay=openRunQueue();constructor(options,log,allowed){
this.#options=options,this.#log=log,this.#allowed=allowed,this.#telling=setInterval(()=>{for(let watch of this.#watches.values())watch.tellOffset();this.#tellLooks()},
tellEveryMs2)}watch(targets){this.#allowed.addPods(targets);let wanted=new Map(targets.map(target=>[target.uid,target]));this.#owners.clear();for(let[uid,watch]of[
...this.#watches]){let{target}=watch,next=wanted.get(uid);next?.address===target.address&&next.kind===target.kind||(watch.stop(),this.#watches.delete(uid),wanted.
has(uid)||this.#log.append({kind:"target-gone",pod:target.pod,uid}))}for(let target of targets){if(this.#watches.has(target.uid))continue;let watch=new TargetWatch(
target,this.#options,{view:(view,atUs)=>{this.#watches.delete(target.uid),this.#watches.set(target.uid,watch),this.#owners.clear(),this.#allowed.addAnnounced(view);
let turn2=(this.#turns.get(target.uid)??0)+1;this.#turns.set(target.uid,turn2),this.#log.append({kind:"view",view,turn:turn2},atUs)},offset:(offset,atUs)=>{this.#log.
append({kind:"offset",uid:target.uid,...offset},atUs)},late:()=>this.#tellLooks()});this.#watches.set(target.uid,watch)}}reconnect(){let watches=[...this.#watches.
values()];for(let watch of watches)watch.stop();this.#watches.clear(),this.watch(watches.map(({target})=>target))}probe(probes){let wanted=new Set(probes.map(({
key})=>key));this.#owners.clear();for(let[key,probe]of this.#probes)wanted.has(key)||(probe.stop(),this.#probes.delete(key));for(let{key,slot,master=null}of probes){
if(this.#probes.has(key))continue;let probe=new Probe({key,slot,login:this.#options.logins.data,clock:this.#options.clock,owner:()=>this.#ownerOf(key,slot,master),
known:address2=>this.#known(address2),onTransition:(transition,atUs)=>this.#log.append(transition,atUs)});this.#probes.set(key,probe)}}write(requests2){let wanted=new Map(
requests2.map(request4=>[JSON.stringify(request4),request4]));for(let[text2,client]of this.#clients)wanted.has(text2)||(client.stop(),this.#clients.delete(text2));
let{logins,clock}=this.#options;for(let[text2,request4]of wanted){if(this.#clients.has(text2))continue;let client=new SteadyClient({request:request4,path:pathOf(
request4,{logins,allowed:this.#allowed,resolve:this.#resolve}),clock,onAnswers:(answers,atUs)=>this.#log.append(answers,atUs)});this.#clients.set(text2,client)}}masters(){
return this.#views().flatMap(({server,address:address2})=>server?.replication.role==="master"?[address2]:[])}stop(){clearInterval(this.#telling);for(let client of this.#clients.
values())client.stop();for(let watch of this.#watches.values())watch.stop();for(let probe of this.#probes.values())probe.stop()}#ownerOf(key,slot,master){let known=this.#owners.
get(key);if(known!==void 0)return known;let owner=slotOwner(this.#views(),slot,master);return this.#owners.set(key,owner),owner}#views(){return[...this.#watches.
values()].flatMap(({view})=>view??[])}#known(address2){let view=this.#views().find(one2=>one2.address===address2);return view?.server?{address:address2,mode:view.
server.clusterEnabled?"cluster":"single"}:null}#tellLooks(){let nowUs=this.#options.clock.nowUs(),looks=[...this.#watches].flatMap(([uid,watch])=>{let polledUs=watch.
takePolledUs(),turn2=this.#turns.get(uid);return polledUs===null||turn2===void 0?[]:[{uid,turn:turn2,agoUs:nowUs-polledUs}]}),runDelay=this.#runDelay();looks.length>
0&&this.#log.append({kind:"looks",looks,runDelay},nowUs)}};function checkTargets(body){let targets=list2(body,"targets").map((item,index)=>({pod:text(item,"pod",`targets[${index}]`),uid:text(item,"uid",`targets[${index}\
]`),address:address(item,"address",`targets[${index}]`),...kind(item,`targets[${index}]`)})),twice=targets.find((one2,at)=>targets.findIndex(({uid})=>uid===one2.
uid)<at);if(twice)throw new UsageError(`targets: uid '${twice.uid}' is there twice`);return{targets}}function checkProbes(body){let probes=list2(body,"probes").
map((item,index)=>{let key=text(item,"key",`probes[${index}]`),slot=field(item,"slot");if(slot!==keySlot(key))throw new UsageError(`probes[${index}]: '${key}' i\
s in slot ${keySlot(key)}, not ${slot}`);return{key,slot:keySlot(key),...optional(item,"master",`probes[${index}]`)}}),twice=probes.find((one2,at)=>probes.findIndex(
({key})=>key===one2.key)<at);if(twice)throw new UsageError(`probes: key '${twice.key}' is there twice`);return{probes}}function checkKeys(body){return list2(body,
"keys").map((key,index)=>{if(typeof key=="string"&&/^\{?rkc:/.test(key))return key;throw new UsageError(`keys[${index}]: expected a key of a run (rkc:…), got ${JSON.
stringify(key)}`)})}function checkLogin(body){let variables=field(body,"variables");if(isMap(variables)&&Object.values(variables).every(value=>typeof value=="st\
ring"))return variables;throw new UsageError("expected an object of texts as variables")}function checkClients(body){return{clients:list2(body,"clients").map((item,index)=>{
let stays=field(item,"stays");if(typeof stays!="boolean")throw new UsageError(`clients[${index}]: expected true or false as stays`);return{address:address(item,
"address",`clients[${index}]`),key:text(item,"key",`clients[${index}]`),stays,...field(item,"route")!==void 0&&{route:route(field(item,"route"))}}})}}function route(body){
let sentinel=field(body,"sentinel");return{id:wholeNumber3(body,"id"),everyMs:wholeNumber3(body,"everyMs"),seeds:list2(body,"seeds").map(seed=>({host:text(seed,
"host","seeds"),pod:field(seed,"pod")===null?null:text(seed,"pod","seeds"),port:wholeNumber3(seed,"port")})),login:login(body),sentinel:sentinel?{master:text(sentinel,
"master","sentinel"),login:login(sentinel)}:null,isCluster:flag(body,"isCluster"),database:wholeNumber3(body,"database"),tls:flag(body,"tls"),writes:flag(body,"\
writes")}}function login(body){let words=field(body,"login");if(words===null)return null;if(Array.isArray(words)&&words.every(word=>typeof word=="string"))return words;
throw new UsageError("expected null or a list of texts as login")}function wholeNumber3(body,name){let value=field(body,name);if(typeof value=="number"&&Number.
isInteger(value)&&value>=0)return value;throw new UsageError(`expected a whole number as ${name}, got ${JSON.stringify(value)}`)}function checkAsk(body){let argv=field(
body,"argv"),argvs=field(body,"argvs");if(argv===void 0==(argvs===void 0))throw new UsageError("expected either argv or argvs");return{address:address(body,"add\
ress","ask"),...argv===void 0?{}:{argv:command(argv,"argv")},...argvs===void 0?{}:{argvs:list2(body,"argvs").map((one2,index)=>command(one2,`argvs[${index}]`))},
timeoutMs:timeout(body),auth:flag(body,"auth"),tls:flag(body,"tls"),...kind(body,"ask")}}function checkConnections(body){return{address:address(body,"address","\
connections"),timeoutMs:timeout(body),...kind(body,"connections")}}function checkGreet(body){return{address:address(body,"address","greet"),timeoutMs:timeout(body)}}
function checkScrape(body){return{address:address(body,"address","scrape"),timeoutMs:timeout(body)}}function checkRead(body){return{seed:address(body,"seed","re\
ad"),key:text(body,"key","read"),...optional(body,"sentinel","read"),timeoutMs:timeout(body),auth:flag(body,"auth")}}function field(body,name){if(typeof body=="\
object"&&body!==null)return Reflect.get(body,name);throw new UsageError(`expected an object, got ${JSON.stringify(body)}`)}function list2(body,name){let value=field(
body,name);if(Array.isArray(value))return value;throw new UsageError(`expected a list as ${name}, got ${JSON.stringify(value)}`)}function text(body,name,where){
let value=field(body,name);if(typeof value=="string"&&value!=="")return value;throw new UsageError(`${where}: expected a text as ${name}, got ${JSON.stringify(value)}`)}
function optional(body,name,where){return field(body,name)===void 0?{}:{[name]:text(body,name,where)}}function kind(body,where){let value=field(body,"kind");if(value===
void 0)return{};if(value==="sentinel")return{kind:value};throw new UsageError(`${where}: kind may only be 'sentinel', got ${JSON.stringify(value)}`)}function address(body,name,where){
let value=text(body,name,where);try{parseAddress(value)}catch(cause){throw new UsageError(`${where}: ${name} is not HOST:PORT: '${value}'`,{cause})}return value}
function timeout(body){let value=field(body,"timeoutMs")??2e3;if(typeof value=="number"&&value>=1&&value<=6e4)return value;throw new UsageError(`expected timeou\
tMs 1..60000, got ${JSON.stringify(value)}`)}function flag(body,name){let value=field(body,name)??!0;if(typeof value=="boolean")return value;throw new UsageError(
`expected true or false as ${name}, got ${JSON.stringify(value)}`)}function command(value,where){let words=Array.isArray(value)?value:[];if(words.length>0&&words.
every(word=>typeof word=="string"))return words;throw new UsageError(`expected a list of texts as ${where}, got ${JSON.stringify(value)}`)}var import_node_http4=require("node:http");var mostBytes=8*1024*1024;function scrape({host,port},timeoutMs8){return new Promise(resolve2=>{let end=reply=>{clearTimeout(timer),request4.destroy(),resolve2(
reply)},failed5=error2=>end({up:null,role:null,error:error2}),request4=(0,import_node_http4.get)({host,port,path:"/metrics",agent:!1},response=>{let text2="";response.
setEncoding("utf8").on("data",part=>{text2+=part,text2.length>mostBytes&&failed5(`over ${mostBytes} bytes`)}),response.on("end",()=>{if(response.statusCode!==200)
return failed5(`HTTP ${response.statusCode}`);end(readMetrics(text2))}),response.on("error",error2=>failed5(describeError(error2)))}),timer=setTimeout(()=>failed5(
"timeout"),timeoutMs8);request4.on("error",error2=>failed5(error2.code??describeError(error2)))})}function readMetrics(text2){let up=/^redis_up(?:\{[^}\n]*\})?[ \t]+(\S+)/m.
exec(text2)?.[1],role=/^redis_instance_info\{(?:[^}\n]*,)?role="([^"\n]*)"/m.exec(text2)?.[1],refusal3=new RegExp(`^# ${refusedInputMark}(.{1,100})`).exec(text2)?.[1];
return{...refusal3&&{refusal:refusal3},up:up===void 0?null:Number(up)===1,role:role||null,error:up===void 0?noRedisUp:null}}var undoTimeoutMs=1e3,lastWritesMs=100;async function startObserver(env,host){let hasToken=tokenCheck(requiredText(env,"RKC_OBSERVER_TOKEN")),allowed=new AllowedAddresses(
env.RKC_SERVICES?env.RKC_SERVICES.split(","):[]),logins=loginsOf(env),clock=systemClock,boot=(0,import_node_crypto7.randomUUID)(),kernel=kernelClock(),armed=new ArmedUndos(
({address:address2,argvs})=>ask2({address:address2,timeoutMs:undoTimeoutMs},argvs,logins)),log=new EventLog(clock),pollMs=integer(env,"POLL_MS",100,{low:10,high:6e4}),
servers=new ObservedServers({logins,pollMs,clock},log,allowed),data=new DataWorker(logins.data),keys=[],removeKeys=async()=>{if(keys.length===0)return;await clock.
sleep(lastWritesMs);let removeFrom=async address2=>{for(let command2 of deleteCommands){let argvs=keys.map(key=>[command2,key]);if(!(await ask2({address:address2,
timeoutMs:undoTimeoutMs},argvs,logins)).some(reply=>!reply.ok&&isUnavailable(reply.error.message)))return}};await Promise.all(servers.masters().map(removeFrom))},
routes={"GET /healthz":(_,response)=>sendText(response,200,`ok
`),"GET /echo":(_,response)=>sendJson(response,{monoUs:clock.nowUs(),boot,kernel}),"GET /events":(request4,response)=>{let from=sequence(request4,log.lastSeq);response.
setHeader("x-boot",boot),log.stream(response,from)},"PUT /undos":async(request4,response)=>{let{undos}=checkUndos(await readJson(request4));await allowed.require(
...undos.map(({address:address2})=>address2)),armed.replace(undos),sendJson(response,{undos:undos.length})},"PUT /keys":async(request4,response)=>{keys=checkKeys(
await readJson(request4)),sendJson(response,{keys:keys.length})},"PUT /login":async(request4,response)=>{Object.assign(logins,loginsOf(checkLogin(await readJson(
request4)))),data=new DataWorker(logins.data),servers.reconnect(),sendJson(response,{})},"PUT /targets":async(request4,response)=>{let{targets}=checkTargets(await readJson(
request4));servers.watch(targets),sendJson(response,{targets:targets.length})},"PUT /probes":async(request4,response)=>{let{probes}=checkProbes(await readJson(request4));
servers.probe(probes),sendJson(response,{probes:probes.length})},"PUT /clients":async(request4,response)=>{let{clients}=checkClients(await readJson(request4)),seeds=clients.
flatMap(({route:route2})=>route2?.seeds.map(authorityOf)??[]);await allowed.require(...clients.map(({address:address2})=>address2),...seeds),servers.write(clients),
sendJson(response,{clients:clients.length})},"POST /ask":async(request4,response)=>{let body=checkAsk(await readJson(request4));await allowed.require(body.address);
let replies=await ask2(body,body.argvs??[body.argv??[]],logins);sendJson(response,body.argvs?{replies}:replies[0])},"POST /connections":async(request4,response)=>{
let body=checkConnections(await readJson(request4));await allowed.require(body.address),sendJson(response,await listConnections(body,logins))},"POST /data":async(request4,response)=>{
let body=checkData(await readJson(request4));await allowed.require(body.address),sendJson(response,await data.handle(body))},"POST /greet":async(request4,response)=>{
let{address:address2,timeoutMs:timeoutMs8}=checkGreet(await readJson(request4));await allowed.require(address2),sendJson(response,await greet(parseAddress(address2),
timeoutMs8))},"POST /scrape":async(request4,response)=>{let{address:address2,timeoutMs:timeoutMs8}=checkScrape(await readJson(request4));await allowed.require(address2),
sendJson(response,await scrape(parseAddress(address2),timeoutMs8))},"POST /read":async(request4,response)=>{let body=checkRead(await readJson(request4));await allowed.
require(body.seed),sendJson(response,await naiveRead(body,logins))}},service=await serveHttp((request4,response)=>{let[path="/"]=(request4.url??"/").split("?"),
name=`${request4.method} ${path}`;if(name!=="GET /healthz"&&!hasToken(request4))return sendUnauthorized(response);let route2=routes[name];if(route2)return route2(
request4,response);sendText(response,404,`there are: ${Object.keys(routes).join(", ")}
`)},integer(env,"PORT",8080,{low:0,high:65535}),host);return{port:service.port,stop:async(_lameDuckMs,graceMs2)=>{servers.stop(),log.close(),await armed.runAll(),
await removeKeys(),await data.stop(servers.masters()),await service.stop(0,graceMs2)}}}function sequence(request4,lastSeq){let text2=new URL(request4.url??"/","\
http://observer").searchParams.get("from")??"1",from=Number(text2);if(/^\d+$/.test(text2)&&from>=1&&from<=lastSeq+1)return from;throw new UsageError(`from must \
be 1..${lastSeq+1}, not '${text2}'; did the observer restart?`)}var import_node_net3=require("node:net");var trialPorts={allowed:8080,forbidden:8081};function repeat(name,everyMs5,look){let stopped=!1;return(async()=>{for(;!stopped;)await look().catch(error2=>console.error(`${name}: ${describeError(error2)}`)),
await systemClock.sleep(everyMs5)})(),{port:0,stop:async()=>{stopped=!0}}}var apiDials=10;async function startPolicyTrial(env){let{allowed,forbidden}=trialPorts,{TARGET:target,KUBERNETES_SERVICE_HOST:api=""}=env;if(!target){for(let port of[
forbidden,allowed])(0,import_node_net3.createServer)(one2=>one2.destroy()).listen(port);return{port:allowed,stop:async()=>{}}}return repeat("trial",50,async()=>{
let ofApi=Promise.all(Array.from({length:apiDials},()=>dial(api,Number(env.KUBERNETES_SERVICE_PORT)))).then(results=>Math.min(...results)),round=await Promise.all(
[dial(target,allowed),dial(target,forbidden),ofApi]);console.log(round.join(""))})}function dial(host,port){let socket=(0,import_node_net3.connect)({host,port,timeout:1e3});
return new Promise(done=>{socket.on("connect",()=>done(1)),socket.on("error",()=>done(0)).on("timeout",()=>done(0))}).finally(()=>socket.destroy())}var import_node_http5=require("node:http"),import_node_net4=require("node:net");function isRedirect({status=0}){return status>=300&&status<400&&status!==304}function answerText({status,location}){return`status ${status}${location===void 0?"":
` (a redirect to ${location})`}`}var timeoutHeader="x-rkc-timeout-ms";var proberPort=8080;function requestVariable(index){return`RKC_PROBE_${index}`}var maxBodyBytes=1024*1024,outputBytes=32*1024;function startProber(env,host){let hasToken=tokenCheck(
env.RKC_TOKEN),hasProberToken=tokenCheck(env.RKC_PROBER_TOKEN);return serveHttp(async(incoming,response)=>{if(incoming.url==="/healthz")return sendText(response,
200,`ok
`);let[,index,ip,port]=/^\/try\/(\d+)(?:\/([\da-f.:]+)\/(\d+))?$/.exec(incoming.url??"")??[];if(!(hasProberToken(incoming)||ip===void 0&&hasToken(incoming)))return sendUnauthorized(
response);let json=index===void 0?void 0:env[requestVariable(index)];if(incoming.method!=="POST"||!json)return sendText(response,404,`no such probe
`);let endpoint=ip!==void 0&&{host:ip,port:Number(port)},planned=JSON.parse(json),askedMs=hasProberToken(incoming)?Number(incoming.headers[timeoutHeader]):0,timeoutMs8=Math.
max(askedMs||0,planned.timeoutMs);sendJson(response,await sendRequest({...planned,...endpoint,timeoutMs:timeoutMs8}))},integer(env,"PORT",proberPort,{low:0,high:65535}),
host)}function sendRequest(probe){let{host,port,path,method,body,timeoutMs:timeoutMs8}=probe,length=body===null?{}:{"content-length":Buffer.byteLength(body)},headers={
...probe.headers,...length};return new Promise(resolve2=>{let outgoing=(0,import_node_http5.request)({host,port,path,method,headers,agent:!1}),isResolved=(0,import_node_net4.isIP)(
host)!==0,awaited="no answer",end=result=>{clearTimeout(timer),resolve2(result),outgoing.destroy()},timer=setTimeout(afterSockets,timeoutMs8,()=>{let within2=`w\
ithin ${formatMs(timeoutMs8)}`;end(isResolved?{outcome:"timeout",reason:`${awaited} ${within2}`}:{outcome:"untried",reason:`the cluster's DNS did not answer ${within2}`})});
outgoing.on("socket",socket=>socket.once("lookup",()=>{isResolved=!0})),outgoing.on("error",error2=>end(resultOfError(error2))),outgoing.on("upgrade",(_,socket)=>{
socket.destroy();let isExpected=probe.status===void 0;end({status:101,outcome:isExpected?"ok":"failed",reason:"status 101"})}),outgoing.on("response",response=>{
awaited=`status ${response.statusCode}, but the body did not end`,readResponse(response,probe,end)}),outgoing.end(body??void 0)})}var ourErrors=["EAI_AGAIN","EM\
FILE","ENFILE","EADDRNOTAVAIL","ENOMEM"];function resultOfError(error2){let reason=error2.message===""?error2.code??"no connection":describeError(error2);return{
outcome:ourErrors.includes(error2.code)?"untried":"failed",reason}}function shownLocation(location){let base="http://relative.invalid";if(!URL.canParse(location,
base))return"an invalid URL";let{origin,protocol,host,pathname}=new URL(location,base);return(origin===base?location:`${protocol}//${host}${pathname}`).replace(
/[;?#].*/s,"")||"the same path"}function readResponse(response,{expect,status:expectedStatus},end){let status=response.statusCode??0,location=isRedirect({status})?
response.headers.location:void 0,answer={status,...location!==void 0&&{location:shownLocation(location)}},isExpected=expectedStatus===void 0?status<400:status===
expectedStatus,chunks=[],wanted=Buffer.from(expect??""),bytes=0,recent=Buffer.alloc(0),fail=reason=>{let output=Buffer.concat(chunks).subarray(0,outputBytes).toString();
end({...answer,outcome:"failed",reason,...!isRedirect(answer)&&{output}})},judge=()=>{let instead=expectedStatus===void 0?"":` instead of ${expectedStatus}`;isExpected?
expect!==null?fail(`${answerText(answer)} without the expected text`):end({...answer,outcome:"ok"}):fail(`${answerText(answer)}${instead}`)};response.on("data",
chunk=>{bytes<outputBytes&&chunks.push(chunk),bytes+=chunk.length,recent=Buffer.concat([recent.subarray(Math.max(0,recent.length-wanted.length)),chunk]),isExpected&&
expect!==null&&recent.includes(wanted)?end({...answer,outcome:"ok"}):bytes>=maxBodyBytes&&judge()}),response.on("end",judge),response.on("error",()=>fail(`statu\
s ${status}, but the connection closed within the body`))}var import_node_net6=require("node:net");var import_node_net5=require("node:net");function keepConnection(address2,login2,timeoutMs8){let connection=null,close=()=>{connection?.close(),connection=null},limits={connectTimeoutMs:timeoutMs8,commandTimeoutMs:timeoutMs8};
return{close,async ask(argv){try{return connection?.isReady||close(),connection??=await openConnection({...login2,...limits,address:address2}),await connection.
send(argv)}catch{return close(),null}}}}var everyMs2=100,timeoutMs5=1e3,SentinelVotes=class{#options;#onChange;#votes;#named=null;#stopped=!1;constructor(options,onChange){this.#options=options,this.#onChange=
onChange,this.#votes=options.sentinels.map(()=>null),options.sentinels.forEach((sentinel,index)=>{this.#follow(sentinel,index)})}get named(){return this.#named}stop(){
this.#stopped=!0}async#follow(address2,index){let{login:login2,name}=this.#options,connection=keepConnection(address2,login2,timeoutMs5);for(;!this.#stopped;){let reply=connection.
ask(masterQuestion(name));this.#take(index,await reply.then(masterAddress).catch(()=>null)),await systemClock.sleep(everyMs2)}connection.close()}#take(index,vote){
if(this.#stopped)return;this.#votes[index]=vote;let named2=majorityOf(this.#votes);addressText(named2)!==addressText(this.#named)&&(this.#named=named2,this.#onChange(
named2))}};function majorityOf(votes){let given=votes.filter(vote=>vote!==null);return given.find(one2=>given.filter(other=>addressText(other)===addressText(one2)).
length*2>votes.length)??null}function addressText(address2){return address2===null?"":formatAddress(address2)}var Passages=class{#all=new Set;open(client,master){let server=(0,import_node_net5.connect)({...master.address,noDelay:!0,keepAlive:!0}),passage={client,server,
quiet:!0};this.#all.add(passage);let timer=setTimeout(()=>this.#cut(passage),timeoutMs5);server.once("connect",()=>{if(clearTimeout(timer),!master.holds())return this.#cut(
passage);client.pipe(server),server.pipe(client)}),client.on("data",()=>{passage.quiet=!1}),server.on("data",()=>{passage.quiet=!0}),client.pause(),server.on("e\
rror",()=>{}),client.on("close",()=>this.#cut(passage)),server.on("close",()=>{clearTimeout(timer),this.#all.delete(passage),client.destroySoon()})}cutAll(){let{
size}=this.#all;for(let passage of this.#all)this.#cut(passage);return size}cutQuiet(){for(let passage of this.#all)passage.quiet&&this.#cut(passage)}#cut(passage){
this.#all.delete(passage),passage.client.destroy(),passage.server.destroy()}};var PresentMaster=class{#login;#onLost;#target=null;#agreed=!1;#control=null;#stopped=!1;constructor(login2,onLost){this.#login=login2,this.#onLost=onLost,this.#watch()}name(named2){
if(this.#agreed=named2!==null,named2===null)return;let before=this.#target;before!==null&&formatAddress(before)===formatAddress(named2)||(this.#target=named2,this.#drop(
`the Sentinels name ${formatAddress(named2)}`))}async verified(){let control=this.#control;if(control===null||!this.#agreed||!isMaster2(await control.send(["ROL\
E"]).catch(()=>null)))return null;let holds=()=>this.#control===control&&control.isReady&&this.#agreed;return holds()?{address:parseAddress(control.remoteAddress),
holds}:null}stop(){this.#stopped=!0,this.#control?.close(),this.#control=null}async#watch(){for(;!this.#stopped;)await this.#look().catch(error2=>console.error(
`proxy: ${describeError(error2)}`)),await systemClock.sleep(everyMs2)}async#look(){let target=this.#target;if(target===null)return;let control=this.#control;if(control===
null)return this.#open(target);let role=await control.send(["ROLE"]).catch(()=>null);this.#control===control&&role!==null&&!isMaster2(role)&&this.#drop(`${formatAddress(
target)} is no master any more`)}async#open(target){let control=await openConnection({...this.#login,address:target,connectTimeoutMs:timeoutMs5,commandTimeoutMs:timeoutMs5}).
catch(()=>null);if(control===null)return;let role=await control.send(["ROLE"]).catch(()=>null);if(this.#stopped||this.#target!==target||!isMaster2(role)||!control.
isReady){control.close();return}this.#control=control,console.log(`proxy: clients are led to ${formatAddress(target)} (${control.remoteAddress})`),control.onClose(
()=>{this.#control===control&&this.#drop(`${formatAddress(target)} is gone`)})}#drop(why){let control=this.#control;this.#control=null,control?.close(),this.#onLost(
why)}};function isMaster2(role){return Array.isArray(role)&&role[0]==="master"}var refusal2=`-MASTERDOWN the Sentinels name no master that says so itself\r
`,sweepMs=20;async function startProxy(env,host){let logins=loginsOf(env),ports2={low:0,high:65535},sentinels=addresses(env,"REDIS_SENTINELS"),passages=new Passages,
master=new PresentMaster(logins.data,why=>{console.log(`proxy: ${why}: ${passages.cutAll()} connections closed`)}),name=env.REDIS_MASTER_NAME||"mymaster",votes=new SentinelVotes(
{sentinels,name,login:logins.sentinel},named2=>{console.log(`proxy: the Sentinels name ${named2===null?"nobody":formatAddress(named2)}`),master.name(named2)}),lead=async client=>{
client.on("error",()=>{});let found2=await master.verified();client.destroyed||(found2===null?refuse(client):passages.open(client,found2))},clients=new Set,server=(0,import_node_net6.createServer)(
{pauseOnConnect:!0,noDelay:!0},client=>{clients.add(client),client.once("close",()=>clients.delete(client)),lead(client)}),stopLooking=()=>{votes.stop(),master.
stop()};try{await listen(server,integer(env,"PORT",6379,ports2),host);let health=await serveHttp(({url},response)=>{if(url==="/healthz")return sendText(response,
200,`ok
`);if(url!=="/readyz")return sendText(response,404,`GET /readyz or GET /healthz
`);let{named:named2}=votes;if(named2===null)return sendText(response,503,`no majority of the Sentinels agrees
`);sendText(response,200,`${formatAddress(named2)}
`)},integer(env,"HEALTH_PORT",8080,ports2),host),address2=server.address();return{port:typeof address2=="object"&&address2?address2.port:0,stop:async(lameDuckMs2,graceMs2)=>{
await systemClock.sleep(lameDuckMs2);let closed=new Promise(resolve2=>server.close(()=>resolve2())),sweep=setInterval(()=>passages.cutQuiet(),sweepMs),hardEnd=setTimeout(
()=>{for(let client of clients)client.destroy()},graceMs2);await closed,clearInterval(sweep),clearTimeout(hardEnd),stopLooking(),await health.stop(0,graceMs2)}}}catch(error2){
throw stopLooking(),server.close(),error2}}function refuse(client){client.setTimeout(timeoutMs5,()=>client.destroy()),client.resume(),client.end(refusal2)}var reaperStatusPrefix="reaper: ",reaperProof="reaches the API server";var import_node_fs3=require("node:fs"),import_node_https=require("node:https");var accountFolder="/var/run/secrets/kubernetes.io/serviceaccount",timeoutMs6=5e3;function apiByOwnAccount(env,{keepAlive=!0}={}){let host=requiredText(env,"KUBE\
RNETES_SERVICE_HOST"),port=Number(requiredText(env,"KUBERNETES_SERVICE_PORT"));return call2=>send2({host,port},call2,keepAlive)}function demandOk({method,path},{
status,text:text2}){if(status===200)return text2;throw new InfrastructureError(`${method} ${path}: expected 200, got ${status}: ${text2.slice(0,300)}`)}function send2(where,{
method,path,body,contentType="application/json"},keepAlive){let token=(0,import_node_fs3.readFileSync)(`${accountFolder}/token`,"utf8").trim(),ca=(0,import_node_fs3.readFileSync)(
`${accountFolder}/ca.crt`,"utf8"),data=body===void 0?"":JSON.stringify(body);return new Promise((resolve2,reject)=>{let sent=(0,import_node_https.request)({...where,
...!keepAlive&&{agent:!1},ca,method,path,timeout:timeoutMs6,headers:{authorization:`Bearer ${token}`,...data===""?{}:{"content-type":contentType,"content-length":Buffer.
byteLength(data)}}},response=>{let text2="";response.setEncoding("utf8").on("data",part=>{text2+=part}),response.on("end",()=>resolve2({status:response.statusCode??
0,text:text2})),response.on("error",reject)});sent.on("timeout",()=>sent.destroy(new Error(`no answer in ${timeoutMs6} ms`))),sent.on("error",reject),sent.end(data)})}var everyMs3=2e3,heldAnnotation="redis-k8s-chaos/held";async function startReaper(env,call2=apiByOwnAccount(env,{keepAlive:!1}),nowMs=()=>performance.now(),log=console.
log){let namespace=requiredText(env,"POD_NAMESPACE"),lease=requiredText(env,"LEASE"),silenceMs=integer(env,"SILENCE_MS",3e4,{low:1,high:36e5}),leasePath=`/apis/\
coordination.k8s.io/v1/namespaces/${namespace}/leases/${lease}`,renewed="",heardMs=nowMs(),status="",report=next=>{next!==status&&log(reaperStatusPrefix+next),status=
next},look=async()=>{let{spec,metadata}=JSON.parse(await get2(call2,leasePath)),now=spec?.renewTime??"";if(now!==renewed&&(renewed=now,heardMs=nowMs()),nowMs()-
heardMs<silenceMs)return;let held=JSON.parse(metadata.annotations?.[heldAnnotation]??"[]");for(let hold of held)await letGo(call2,namespace,hold)&&log(`${hold.pod}\
: nobody renewed ${lease} for ${silenceMs} ms, let go`)};return repeat("reaper",everyMs3,()=>look().then(()=>report(reaperProof),error2=>report(describeError(error2))))}
async function get2(call2,path){let request4={method:"GET",path};return demandOk(request4,await call2(request4))}async function letGo(call2,namespace,held){let path=`\
/api/v1/namespaces/${namespace}/pods/${held.pod}`,answer=await call2({method:"GET",path});if(answer.status===404)return!1;let{metadata}=JSON.parse(demandOk({method:"\
GET",path},answer)),{uid,resourceVersion,finalizers=[]}=metadata;if(uid!==held.uid||!finalizers.includes(held.finalizer))return!1;let patch={method:"PATCH",path,
contentType:"application/json-patch+json",body:[{op:"test",path:"/metadata/uid",value:uid},{op:"test",path:"/metadata/resourceVersion",value:resourceVersion},{op:"\
add",path:"/metadata/finalizers",value:finalizers.filter(one2=>one2!==held.finalizer)}]};return demandOk(patch,await call2(patch)),!0}var everyMs4=150,timeoutMs7=1e3;async function startRoleLabeller(env){let label=labelOwnPod(env),logins=loginsOf(env),name=env.REDIS_MASTER_NAME||"mymaster",own=requiredText(
env,"POD_NAME"),beside=port=>({host:"127.0.0.1",port}),redis=keepConnection(beside(integer(env,"REDIS_PORT",6379,ports)),logins.data,timeoutMs7),sentinel=keepConnection(
beside(integer(env,"SENTINEL_PORT",26379,ports)),logins.sentinel,timeoutMs7),last=null;return repeat("role-labeller",everyMs4,async()=>{let[role,named2]=await Promise.
all([redis.ask(["ROLE"]),sentinel.ask(masterQuestion(name))]),address2=named2===null?null:masterAddress(named2),now=roleLabel(role,address2,{name:own,ips:ownIps(
env),last});now!==last&&(await label(now),console.log(`${own}: ${last??"unlabelled"} -> ${now}`),last=now)})}var ports={low:1,high:65535};function roleLabel(role,named2,own){
let[first]=Array.isArray(role)?role:[];return first==="slave"?"replica":first!=="master"?"none":named2===null?own.last==="master"?"master":"none":own.ips.includes(
named2.host)||named2.host.split(".")[0]===own.name?"master":"none"}function ownIps(env){return(env.POD_IPS??env.POD_IP??"").split(",").filter(ip=>ip!=="")}function labelOwnPod(env){
let call2=apiByOwnAccount(env),path=`/api/v1/namespaces/${requiredText(env,"POD_NAMESPACE")}/pods/${requiredText(env,"POD_NAME")}`;return async role=>{let patch={
method:"PATCH",path,contentType:"application/merge-patch+json",body:{metadata:{labels:{"redis-role":role}}}};demandOk(patch,await call2(patch))}}var programs={"hit-counter":startHitCounter,observer:startObserver,"role-labeller":env=>startRoleLabeller(env),exporter:env=>startExporter(env),proxy:env=>startProxy(
env),reaper:env=>startReaper(env),generator:env=>startGenerator(env),prober:env=>startProber(env),trial:startPolicyTrial},lameDuckMs=400,graceMs=1e3;async function main(name){
if(name==="remove-keys")return console.log(JSON.stringify(await sweepKeys(process.env)));let start=programs[name??""];if(!start)throw new UsageError(`usage: nod\
e pod.cjs ${Object.keys(programs).join("|")}`);let service=await start(process.env);console.log(`${name} listens on port ${service.port}`);let stop=()=>{service.
stop(lameDuckMs,graceMs).then(()=>exitProcess(exitCodes.pass))};process.once("SIGTERM",stop),process.once("SIGINT",stop)}main(process.argv[2]).catch(error2=>{console.
error(describeError(error2)),exitProcess(error2 instanceof UsageError?exitCodes.usage:exitCodes.error)});
