import { Column, Entity, PrimaryColumn } from "typeorm"

@Entity()
export class Wallet {
  @PrimaryColumn()
  id!: number

  @Column()
  balance!: number
}
