FROM node:26-slim
WORKDIR /app
COPY package.json .
RUN npm install --ignore-scripts
COPY app.mjs .
