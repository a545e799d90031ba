; A VM that uses no CPU time until its NE2000 NIC receives a frame. It answers ARP requests and pings for the IPv4 address in its MAC
; address. It answers an IPv6 ping with a neighbor solicitation, which adds the VM to the sender's neighbor table.
bits 16
org 0x7c00

mac equ 0x8000
address equ mac + 2
header equ 0x9000
frame equ header + 4
; Pages of the NIC's memory: one transmit buffer, then the receive ring.
transmit_page equ 0x40
first_page equ 0x46
last_page equ 0x80

  cli
  cld
  xor ax, ax
  mov ds, ax
  mov es, ax
  mov ss, ax
  mov sp, 0x7c00
  ; Ask the PCI BIOS for the NIC's I/O ports, which stay in bp, and for its interrupt line.
  mov ax, 0xb102
  mov cx, 0x8029
  mov dx, 0x10ec
  xor si, si
  int 0x1a
  mov ax, 0xb109
  mov di, 0x10
  int 0x1a
  and cl, 0xfc
  mov bp, cx
  mov ax, 0xb108
  mov di, 0x3c
  int 0x1a
  cli
  and cx, 7
  mov bx, cx
  shl bx, 2
  mov dword [bx + 0x70 * 4], interrupt
  ; Mask every other interrupt, and put the timer into one-shot mode.
  mov al, 0xfe
  rol al, cl
  out 0xa1, al
  mov al, 0xfb
  out 0x21, al
  mov al, 0x30
  out 0x43, al
  out 0x40, al
  out 0x40, al
  mov si, setup
.register:
  lodsw
  call put
  cmp si, setup_end
  jb .register
  ; The NIC's ROM has each byte of the MAC address twice.
  xor bx, bx
  mov cx, 12
  call start_read
  mov di, mac
  mov cx, 6
.mac:
  insb
  in al, dx
  loop .mac
  sti
.idle:
  hlt
  jmp .idle

interrupt:
  mov ax, 0x07ff
  call put
.next:
  mov ax, 0x0062
  call put
  lea dx, [bp + 7]
  in al, dx
  mov cl, al
  mov ax, 0x0022
  call put
  xor bx, bx
  mov bh, [next_page]
  cmp bh, cl
  je .done
  mov cx, 260
  call start_read
  mov di, header
  rep insb
  mov al, [header + 1]
  mov [next_page], al
  mov ah, 3
  call put
  call answer
  jmp .next
.done:
  mov al, 0x20
  out 0xa0, al
  out 0x20, al
  iret

answer:
  mov bx, frame
  mov eax, [address]
  mov dx, [bx + 12]
  cmp dx, 0xdd86
  je .ipv6
  cmp dx, 0x0608
  je .arp
  cmp [bx + 30], eax
  jne .ignore
  cmp byte [bx + 34], 8
  jne .ignore
  xchg eax, [bx + 26]
  mov [bx + 30], eax
  mov byte [bx + 34], 0
  add word [bx + 36], 8
  adc word [bx + 36], 0
  jmp send
.arp:
  cmp [bx + 38], eax
  jne .ignore
  mov byte [bx + 21], 2
  lea si, [bx + 22]
  lea di, [bx + 32]
  mov cx, 10
  rep movsb
  lea di, [bx + 22]
  call copy_mac
  stosd
  jmp send
.ignore:
  ret
.ipv6:
  cmp byte [bx + 54], 128
  jne .ignore
  mov dword [bx + 18], 0xff3a2000
  ; The sender becomes both the destination and the target.
  lea si, [bx + 22]
  lea di, [bx + 38]
  mov cl, 16
  rep movsb
  mov eax, 135
  stosd
  mov al, 0
  stosd
  mov cl, 16
  rep movsb
  mov ax, 0x0101
  stosw
  call copy_mac
  mov eax, [address]
  mov [bx + 34], eax
  lea si, [bx + 22]
  mov cl, 32
  mov dx, (32 + 58) << 8
.sum:
  lodsw
  add dx, ax
  adc dx, 0
  loop .sum
  not dx
  mov [bx + 56], dx

; Sends the first 256 bytes of the frame back to its sender.
send:
  lea si, [bx + 6]
  mov di, bx
  mov cx, 6
  rep movsb
  call copy_mac
  mov bx, transmit_page << 8
  mov ch, 1
  mov al, 0x12
  call start_transfer
  mov si, frame
  rep outsb
  mov ax, 0x0026

; Writes al to the NIC's register ah.
put:
  movzx dx, ah
  add dx, bp
  out dx, al
  ret

copy_mac:
  mov si, mac
  mov cx, 6
  rep movsb
  ret

; Starts a transfer of cx bytes at address bx of the NIC's memory, and leaves the data port in dx.
start_read:
  mov al, 0x0a
start_transfer:
  push ax
  lea dx, [bp + 8]
  mov al, bl
  out dx, al
  inc dx
  mov al, bh
  out dx, al
  inc dx
  mov al, cl
  out dx, al
  inc dx
  mov al, ch
  out dx, al
  pop ax
  mov dx, bp
  out dx, al
  add dx, 0x10
  ret

next_page: db first_page
; Register in the high byte, value in the low byte: byte transfers, the buffers, promiscuous mode and the receive interrupt.
setup:
  dw 0x0021, 0x0e48, 0x0100 + first_page, 0x0200 + last_page, 0x0300 + first_page, 0x0400 + transmit_page, 0x0500, 0x0601
  dw 0x0c1c, 0x0d00, 0x07ff, 0x0f01, 0x0061, 0x0700 + first_page, 0x0022
setup_end:

times 510 - ($ - $$) db 0
dw 0xaa55
