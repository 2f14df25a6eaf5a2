"use strict";var import_node_worker_threads=require("node:worker_threads");var import_node_crypto=require("node:crypto"),import_node_fs=require("node:fs");var chunkBytes=1<<20;function*chunksOf(path){let descriptor=(0,import_node_fs.openSync)(path,"r");try{let chunk=Buffer.allocUnsafe(Math.min(chunkBytes,(0,import_node_fs.fstatSync)(descriptor).
size||chunkBytes));for(let read=(0,import_node_fs.readSync)(descriptor,chunk);read>0;read=(0,import_node_fs.readSync)(descriptor,chunk))yield chunk.subarray(0,read)}finally{
(0,import_node_fs.closeSync)(descriptor)}}var lastChunk;function readChunk(path,index){lastChunk??=Buffer.allocUnsafe(chunkBytes);let descriptor=(0,import_node_fs.openSync)(
path,"r");try{let filled=0;for(let read=-1;read!==0&&filled<chunkBytes;filled+=read){let position=index*chunkBytes+filled;read=(0,import_node_fs.readSync)(descriptor,
lastChunk,filled,chunkBytes-filled,position)}return lastChunk.subarray(0,filled)}finally{(0,import_node_fs.closeSync)(descriptor)}}function sha256OfFile(path){let hash=(0,import_node_crypto.createHash)(
"sha256");for(let chunk of chunksOf(path))hash.update(chunk);return hash.digest("hex")}var import_node_fs2=require("node:fs"),import_node_zlib=require("node:zlib");function describeError(error){let parts=[],current=error;for(let depth=0;current!=null&&depth<8;depth++){let text=current instanceof AggregateError&&current.errors.
length>0?current.errors.map(describeError).join("; "):current instanceof Error?current.message||current.name:String(current);parts.some(part=>part.includes(text))||
parts.push(text),current=current instanceof Error?current.cause:void 0}return parts.join(": ")}var inputLimits={fileBytes:16777216,depth:200,values:1e6,tokens:4e6,lineBytes:33554432,expansion:100};var pieceBytes=1<<20;async function*gunzipPieces(path){let gunzip=(0,import_node_zlib.createGunzip)({chunkSize:pieceBytes}),file=(0,import_node_fs2.createReadStream)(path,{highWaterMark:pieceBytes});
file.on("error",error=>gunzip.destroy(error)).pipe(gunzip);let damaged=why=>`the compressed file is cut off or damaged from here on: ${why}`;try{let{size}=(0,import_node_fs2.statSync)(
path),leftBytes=inputLimits.lineBytes+size*inputLimits.expansion;for await(let bytes of gunzip){if(leftBytes-=bytes.length,leftBytes<0){yield{problem:`the file \
expands to more than ${inputLimits.expansion} times its size; no run writes such a file`};return}yield{bytes:new Uint8Array(bytes)}}yield{problem:gunzip.bytesWritten<
size?damaged("bytes follow its end"):null}}catch(error){yield{problem:damaged(describeError(error))}}finally{file.destroy()}}var cells={claimed:0,taken:1,posted:2},maxAhead=8;function post({port,state},index,make,moved=()=>[]){for(let taken=0;index>=taken+maxAhead;taken=Atomics.load(state,cells.taken))Atomics.wait(state,cells.taken,taken);
let result=make();port.postMessage({index,result},moved(result)),Atomics.add(state,cells.posted,1),Atomics.notify(state,cells.posted)}function serveJobs(data,count,run,moved=()=>[]){
let claim=()=>Atomics.add(data.state,cells.claimed,1);for(let index=claim();index<count;index=claim())post(data,index,()=>{try{return run(index)}catch{return null}},
result=>result===null?[]:moved(result))}var blockSize=1<<17;var outcomes=["ok","rejected","indeterminate"];function idDigit(code){return code>=48&&code<=57?code-48:code>=97&&code<=122?code-97+10:-1}var rowFields={id:0,intendedUs:1,startUs:2,endUs:3,value:4,generator:5,clockErrorUs:6,key:7,outcome:8,error:9,node:10},rowLength=Object.keys(rowFields).length;var minLineBytes=110,newline=10,quote=34,backslash=92,zero=48,nullWord=1819047278,lineEnd=2685,maxDigits=15,maxNames=256,Literal=class{length;words;constructor(bytes){
this.length=bytes.length,this.words=Float64Array.from({length:Math.ceil(bytes.length/8)},(_,word)=>bytes.readDoubleLE(Math.min(word*8,bytes.length-8)))}isAt(view,at,end){
let{words,length}=this;if(at+length>end)return!1;let last=words.length-1;for(let word=0;word<last;word++)if(view.getFloat64(at+word*8,!0)!==words[word])return!1;
return view.getFloat64(at+length-8,!0)===words[last]}},literal=text=>new Literal(Buffer.from(text)),beforeIntended=literal(',"intendedUs":'),beforeStart=literal(
',"startUs":'),beforeEnd=literal(',"endUs":'),beforeGenerator=literal(',"generator":'),beforeClockError=literal(',"clockErrorUs":'),Names=class{values=[];literals=[];followers=[];last=0;before;after;accepts;constructor(before,after,accepts){
this.before=before,this.after=after,this.accepts=accepts}},isText=value=>typeof value=="string",isTextOrNull=value=>value===null||typeof value=="string",isOutcome=value=>outcomes.
some(name=>name===value),Scanner=class{keys=new Names('","key":',',"worker":',isText);outcomes=new Names(',"outcome":',',"value":',isOutcome);errors=new Names('\
,"error":',"",isTextOrNull);nodes=new Names(',"node":',"",isTextOrNull);numbers;at;bytes;view;end;opening;constructor(bytes,at,idPrefix){this.bytes=bytes,this.view=
new DataView(bytes.buffer,bytes.byteOffset,bytes.length),this.at=at,this.end=bytes.length,this.opening=literal(`{"id":"${idPrefix}`),this.numbers=new Float64Array(
Math.ceil(bytes.length/minLineBytes+1)*rowLength)}line(row){return this.skip(this.opening)&&this.idNumber(row+rowFields.id)&&this.name(this.keys,row+rowFields.key)&&
this.whole(row+rowFields.intendedUs)&&this.skip(beforeIntended)&&this.whole(row+rowFields.intendedUs)&&this.skip(beforeStart)&&this.whole(row+rowFields.startUs)&&
this.skip(beforeEnd)&&this.whole(row+rowFields.endUs)&&this.name(this.outcomes,row+rowFields.outcome)&&(this.whole(row+rowFields.value)||this.noValue(row+rowFields.
value))&&this.name(this.errors,row+rowFields.error)&&this.name(this.nodes,row+rowFields.node)&&this.ending(row)}ending(row){return this.numbers[row+rowFields.generator]=
-1,this.bytes[this.at]===44&&!(this.skip(beforeGenerator)&&this.whole(row+rowFields.generator)&&(this.numbers[row+rowFields.generator]??0)<=65535&&this.skip(beforeClockError)&&
this.whole(row+rowFields.clockErrorUs))?!1:(this.at+=2,this.at<=this.end&&this.view.getUint16(this.at-2,!0)===lineEnd)}skip(text){return text.isAt(this.view,this.
at,this.end)?(this.at+=text.length,!0):!1}whole(into){let{bytes,at:from}=this,at=from,number=0;for(let digit=(bytes[at]??0)-zero;digit>=0&&digit<=9;)number=number*
10+digit,digit=(bytes[++at]??0)-zero;return this.took(number,at,maxDigits,into)}idNumber(into){let{bytes,at:from}=this,at=from,number=0;for(let digit=idDigit(bytes[at]??
0);digit>=0;digit=idDigit(bytes[++at]??0))number=number*36+digit;return this.took(number,at,8,into)}took(number,to,most,into){let digits=to-this.at;return digits===
0||digits>most||digits>1&&this.bytes[this.at]===zero?!1:(this.numbers[into]=number,this.at=to,!0)}noValue(into){return this.at+4>this.end||this.view.getUint32(this.
at,!0)!==nullWord?!1:(this.numbers[into]=Number.NaN,this.at+=4,!0)}name(names,into){let{literals,followers,last}=names,index=followers[last]??0,guess=literals[index];
if(guess===void 0||!this.skip(guess)){if(index=this.search(names),index<0)return!1;followers[last]=index}return names.last=index,this.numbers[into]=index,!0}search(names){
let{literals}=names;for(let index=0;index<literals.length;index++)if(this.skip(literals[index]))return index;return literals.length<maxNames?this.learn(names):-1}learn(names){
let{bytes,at,end}=this,from=at+names.before.length,to=from+4;if(bytes[from]===quote){for(to=from+1;to<end&&bytes[to]!==quote;)to+=bytes[to]===backslash?2:1;to++}
let token=bytes.subarray(from,to),value=parsedOrUndefined(token.toString("utf8"));if(!names.accepts(value)||value!==null&&bytes[from]!==quote)return-1;let text=new Literal(
Buffer.concat([Buffer.from(names.before),token,Buffer.from(names.after)]));return this.skip(text)?(names.literals.push(text),names.followers.push(0),names.values.
push(value)-1):-1}};function parsedOrUndefined(text){try{return JSON.parse(text)}catch{return}}function scanChunk(chunk){let bytes=Buffer.from(chunk.buffer,chunk.
byteOffset,chunk.length),first=bytes.indexOf(newline)+1,idPrefix=/^\{"id":"([\w.-]*:)/.exec(bytes.toString("latin1",first,first+32))?.[1]??":",scanner=new Scanner(
bytes.subarray(0,bytes.lastIndexOf(newline)+1),first,idPrefix),count=0,done=first;for(;scanner.line(count*rowLength);)count++,done=scanner.at;return{head:new Uint8Array(
bytes.subarray(0,first)),rows:{count,numbers:scanner.numbers,idPrefix,keys:scanner.keys.values,outcomes:scanner.outcomes.values,errors:scanner.errors.values,nodes:scanner.
nodes.values},rest:new Uint8Array(bytes.subarray(done))}}async function serve(data){let{task}=data;switch(task.kind){case"scan":return serveJobs(data,task.chunks,index=>scanChunk(readChunk(task.path,index)),({rows})=>[
rows.numbers.buffer]);case"digest":return serveJobs(data,task.paths.length,index=>sha256OfFile(task.paths[index]??""));case"gunzip":{let index=0;for await(let piece of gunzipPieces(
task.path)){let moved=()=>"bytes"in piece?[piece.bytes.buffer]:[];post(data,index++,()=>piece,moved)}}}}serve(import_node_worker_threads.workerData);
