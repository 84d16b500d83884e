// The part of noVNC's interface that page.js uses.
declare module "*/rfb.js" {
    export default class RFB {
        constructor(target: HTMLElement | null, url: string);
        resizeSession: boolean;
        background: string;
        addEventListener(type: string, listener: (event: CustomEvent) => void): void;
        clipboardPasteFrom(text: string): void;
        sendKey(keysym: number, code: string | null, down?: boolean): void;
    }
}
