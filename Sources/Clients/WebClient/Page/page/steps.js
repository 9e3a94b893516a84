// The browser's history. Each address is a step, and so is each layer, such as a dialog, above it.
//
// Going back is asynchronous, and could undo what the user does next. So a layer that closes leaves
// its step in place: the next layer or address reuses it, and Back passes over it.
// An element adds no steps.
import { activeSurface, isEmbedded } from "./surface.js";

/** @typedef {{isOpen: () => boolean, close: () => void}} Layer */

/** Browsers forget the oldest steps. */
const STEPS_TO_LIST_MAXIMUM = 20;

/** @type {Layer[]} */
let layers = [];
let lastStep = currentStep();

/** @returns {{address: string, depth: number, stepsToList: number}} 0 steps: not known. */
function currentStep() {
  return { depth: 0, stepsToList: 0, ...history.state, address: location.hash || "#/" };
}

/** @type {(address: string, depth: number) => void} */
function pushStep(address, depth) {
  const from = currentStep();
  const isList = from.address === "#/" && from.depth === 0;
  const stepsToList = isList ? 1 : from.stepsToList && from.stepsToList + 1;
  history.pushState({ depth, stepsToList }, "", address);
  lastStep = currentStep();
}

/** @param {string} address */
export function pushAddress(address) {
  if (currentStep().depth > 0) replaceAddress(address, 0);
  else pushStep(address, 0);
}

/** @param {string} address */
export function replaceAddress(address, depth = currentStep().depth) {
  history.replaceState({ depth, stepsToList: currentStep().stepsToList }, "", address);
  lastStep = currentStep();
}

/** Shows the list of chats, and adds no step. */
export function backToList() {
  if (isEmbedded) return activeSurface().goTo();
  const { stepsToList } = currentStep();
  if (stepsToList > 0 && stepsToList <= STEPS_TO_LIST_MAXIMUM) return history.go(-stepsToList);
  replaceAddress("#/", 0);
  dispatchEvent(new HashChangeEvent("hashchange"));
}

/** @param {Layer} layer Has just opened. Back closes it. */
export function addLayer(layer) {
  if (isEmbedded) return;
  layers = [...layers.filter((other) => other !== layer && other.isOpen()), layer];
  if (layers.length > currentStep().depth) pushStep(currentStep().address, layers.length);
}

/** Layers belong to the address at which they opened. */
export function forgetLayers() {
  layers = [];
}

/** Closes the layers that Back has left. */
export function followHistory() {
  const [from, to] = [lastStep, currentStep()];
  lastStep = to;
  if (from.address !== to.address || from.depth <= to.depth) return;
  const above = layers.filter((layer) => layer.isOpen()).slice(to.depth);
  for (const layer of above.reverse()) layer.close();
  if (above.length === 0) history.back();
}
